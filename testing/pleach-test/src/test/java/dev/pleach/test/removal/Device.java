package dev.pleach.test.removal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Pleach;
import dev.pleach.test.TestDevice;
import java.util.List;

/** A user's device, together with the last removal that the user has requested on the device. */
final class Device {
  final TestDevice simulated;

  /** False for the device of a member with the role {@code WRITE}. */
  final boolean belongsToOwner;

  /** True from the return of {@code deleteDatabase} until the user joins again. */
  boolean hasDeleted;

  /** True if the device cannot reach any other device. */
  boolean isPartitioned;

  private final DatabaseId databaseId;

  Device(TestDevice simulated, DatabaseId databaseId, boolean belongsToOwner) {
    this.simulated = simulated;
    this.databaseId = databaseId;
    this.belongsToOwner = belongsToOwner;
  }

  Pleach pleach() {
    return simulated.pleach();
  }

  Database database() {
    return pleach().database(databaseId);
  }

  boolean isJoined() {
    return pleach().databaseCount() > 0;
  }

  /** Returns true if the device has joined, and has the member log if the database is private. */
  boolean isMember() {
    return isJoined() && (!databaseId.isPrivate() || database().members().self().isPresent());
  }

  List<String> localCollections() {
    return isJoined() ? database().localCollections() : List.of();
  }

  @Override
  public String toString() {
    return simulated.name();
  }

  /** Creates a collection as an application does at its start, and undoes a drop explicitly. */
  void createOrRestore(String collection) {
    database().createCollection(collection);
    if (!database().collectionNames().contains(collection)) {
      database().restoreCollection(collection);
    }
  }
}
