package dev.pleach.docdb;

/** Where the documents of a collection are, as one device sees it. */
public enum CollectionState {
  /** On this device, and synced with its peers. */
  HERE,

  /**
   * Asked for, and not yet compared to the end with a peer or a storage: queries see what has come
   * so far. Writing is safe.
   */
  ARRIVING,

  /** Known by name alone, since this device does not keep it. It comes when it is asked for. */
  ELSEWHERE
}
