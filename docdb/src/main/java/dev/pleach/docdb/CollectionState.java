package dev.pleach.docdb;

/** The availability of the documents of a collection on one device. */
public enum CollectionState {
  /** The collection is stored on this device, and is synced with peers. */
  HERE,

  /**
   * The collection is being synced, but no peer or remote storage with the whole collection has
   * delivered the collection yet. Queries return the documents that have arrived so far. Writing is
   * safe.
   */
  ARRIVING,

  /**
   * The collection is known only by name, because this device does not sync it automatically. The
   * collection is downloaded when it is requested.
   */
  ELSEWHERE,

  /**
   * This device stores only the documents of its {@link Subscriptions}. Queries and writes see only
   * those documents, but a write by {@code _id} first fetches its document.
   */
  PARTIAL
}
