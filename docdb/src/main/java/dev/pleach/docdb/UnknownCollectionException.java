package dev.pleach.docdb;

import dev.pleach.replica.SyncReason;

/**
 * Thrown when the local catalogue of a database does not list a collection, or no longer lists it.
 */
public final class UnknownCollectionException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String collection;

  /** Creates the exception for a collection, or for the closed catalogue if the name is empty. */
  UnknownCollectionException(String collection) {
    super(
        collection.isEmpty()
            ? "the database was deleted, left or closed on this device; open or join it again"
            : "no collection '"
                + collection
                + "' is known here; check its name, create it, or wait until the catalogue has been synced");
    this.collection = collection;
  }

  /** Creates the exception for a database that does not sync, and names that cause first. */
  UnknownCollectionException(String collection, SyncReason reason) {
    super(
        reason.remedy()
            + " The database does not sync, and no collection '"
            + collection
            + "' is known here.");
    this.collection = collection;
  }

  UnknownCollectionException(String collection, String message) {
    super(message);
    this.collection = collection;
  }

  /** Returns the name of the requested collection. */
  public String collection() {
    return collection;
  }
}
