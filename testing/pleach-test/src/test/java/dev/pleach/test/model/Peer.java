package dev.pleach.test.model;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Watch;
import dev.pleach.replica.Replica;
import dev.pleach.test.DeviceSnapshot;
import dev.pleach.test.TestDevice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A device of a scenario, together with the state of the application on the device. */
final class Peer {
  final TestDevice device;

  /** The live queries of the current process, by collection. */
  final Map<String, LiveQueries> liveQueries = new TreeMap<>();

  final List<Watch> textWatches = new ArrayList<>();

  final Map<String, FeedCopy> feedCopies = new TreeMap<>();
  final List<Watch> conflictHandlers = new ArrayList<>();
  Optional<StatusBar> statusBar = Optional.empty();
  Optional<UndoManager> undo = Optional.empty();
  Optional<DeviceSnapshot> snapshot = Optional.empty();
  Optional<byte[]> backup = Optional.empty();

  /** The replica of the latest process. */
  Optional<Replica> replica = Optional.empty();

  boolean isDiskFull;

  final Role initialRole;

  /** The steps that the undo manager must have, the newest first. */
  final Deque<List<Edit>> undoSteps = new ArrayDeque<>();

  final Deque<List<Edit>> redoSteps = new ArrayDeque<>();

  /**
   * The collections that the user has ever evicted, dropped or withheld from a peer on this device.
   */
  final Set<String> closed = new HashSet<>();

  /** The collections of which the user has ever requested only some documents. */
  final Set<String> subscribed = new HashSet<>();

  /** The documents that the user has ever fetched on this device. */
  final Set<DocumentLocation> fetched = new HashSet<>();

  /** True if the device has joined the database after the setup, for the first time or again. */
  boolean hasJoinedLate;

  /** True if the scenario has made the store throw after a write. */
  boolean hasInDoubtCommit;

  final DatabaseId databaseId;

  Peer(TestDevice device, DatabaseId databaseId, Role initialRole) {
    this.initialRole = initialRole;
    this.device = device;
    this.databaseId = databaseId;
    device.onStart(
        pleach -> {
          replica = Optional.of(pleach.replica());
          liveQueries.clear();
          statusBar = Optional.empty();
          textWatches.clear();
          conflictHandlers.clear();
          undo = Optional.empty();
          clearUndoSteps();
        });
  }

  /**
   * Returns true if the user has ever kept the device from storing or syncing the whole collection.
   */
  boolean mayLack(String collection) {
    return closed.contains(collection) || subscribed.contains(collection);
  }

  /** Ends the state of the application that does not survive leaving the database. */
  void beforeLeave() {
    closed.addAll(DocumentLocation.COLLECTIONS);
    hasJoinedLate = true;
    undo = Optional.empty();
    clearUndoSteps();
    liveQueries.clear();
    statusBar = Optional.empty();
  }

  void addUndoStep(List<Edit> edits) {
    if (undo.isPresent()) {
      undoSteps.push(edits);
      redoSteps.clear();
    }
  }

  void clearUndoSteps() {
    undo.ifPresent(UndoManager::clear);
    undoSteps.clear();
    redoSteps.clear();
  }

  String name() {
    return device.name();
  }

  Database database() {
    return device.pleach().database(databaseId);
  }

  /** Returns a collection if it is on the device, without fetching the collection. */
  Optional<Collection> find(String collection) {
    Database database = database();
    return database.localCollections().contains(collection)
        ? Optional.of(database.collection(collection))
        : Optional.empty();
  }

  Optional<Document> read(DocumentLocation location) {
    return find(location.collection()).flatMap(collection -> collection.findById(location.id()));
  }

  /** Returns all documents on the device, by collection. */
  Map<String, List<Document>> readAll() {
    Map<String, List<Document>> all = new LinkedHashMap<>();
    Database database = database();
    for (String name : database.localCollections()) {
      all.put(name, database.collection(name).find().sort(Sort.ascending("_id")).toList());
    }
    return all;
  }

  @Override
  public String toString() {
    return name();
  }

  /** Creates a collection as an application does at its start, and undoes a drop explicitly. */
  Collection createOrRestore(String collection) {
    Collection created = database().createCollection(collection);
    return database().collectionNames().contains(collection)
        ? created
        : database().restoreCollection(collection);
  }
}
