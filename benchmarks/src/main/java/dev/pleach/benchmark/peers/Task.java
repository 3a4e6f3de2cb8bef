package dev.pleach.benchmark.peers;

/**
 * The timed work that a library performs on a history, starting from an empty state and ending with
 * the text.
 */
enum Task {
  /** Applies the transactions one by one, without encoding updates for other peers. */
  EDIT,
  /** Applies the transactions one by one, and encodes each as an update for other peers. */
  UPDATE,
  /** Merges the encoded updates one by one. */
  STREAM,
  /** Merges the complete history in one step. */
  MERGE,
  /** Sets one field of a document per transaction of the history. */
  FIELDS,
  /** Opens the stored history. */
  OPEN,
  /**
   * Syncs an empty node with a node that has one document per transaction, until all documents are
   * visible.
   */
  FILL,
  /**
   * Updates a document once per transaction, and waits each time until another node is notified.
   */
  FOLLOW;

  /** Returns true if complete nodes are started and stopped around each run. */
  boolean usesNodes() {
    return this == FILL || this == FOLLOW;
  }
}
