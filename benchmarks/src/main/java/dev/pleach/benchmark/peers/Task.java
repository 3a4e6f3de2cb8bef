package dev.pleach.benchmark.peers;

/** What a program does with a history, from nothing to the text, while its time is taken. */
enum Task {
  /** Applies the transactions one by one; nobody else is told. */
  EDIT,
  /** Applies them one by one, and makes of each the bytes that others need. */
  UPDATE,
  /** Merges those bytes one by one. */
  STREAM,
  /** Merges the whole history, which comes in one piece. */
  MERGE,
  /** Sets as many fields of one document as the history has transactions, one after the other. */
  FIELDS,
  /** Opens what was stored. */
  OPEN,
  /** An empty node joins one that has a document for each transaction, until it shows them all. */
  FILL,
  /** A node updates a document for each transaction, and waits until another node is told. */
  FOLLOW;

  /** True if whole nodes are started and ended around each run. */
  boolean isOfNodes() {
    return this == FILL || this == FOLLOW;
  }
}
