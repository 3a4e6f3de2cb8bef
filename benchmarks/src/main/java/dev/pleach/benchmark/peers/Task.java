package dev.pleach.benchmark.peers;

import java.util.EnumSet;

/**
 * The timed work that a library performs on a history, through its public API. Each transaction is
 * one commit. A task ends with encoded bytes or with reading the content, so the time includes the
 * work that a library defers until then.
 */
enum Task {
  /** Commits the transactions to the text of an empty document, and saves the document. */
  EDIT,
  /** Commits the transactions, and encodes each commit as an update for other peers. */
  UPDATE,
  /** Saves an open document that has changed since the last save. */
  SAVE,
  /** Loads the saved document, and reads the text. */
  OPEN,
  /** Loads the saved document, inserts a character, and reads the text. */
  RESUME,
  /** Creates an independent replica of an open document, and reads the text. */
  FORK,
  /**
   * Like {@link #RESUME}, with the device's own file of a text whose commits were sent one by one.
   */
  REOPEN,
  /** Like {@link #SAVE}, and writes the file of {@link #REOPEN}. */
  AUTOSAVE,
  /** Like {@link #OPEN}, with a peer's file of a text whose commits were sent one by one. */
  RECEIVE,
  /** Applies one encoded update per transaction to an empty document, and reads the text. */
  STREAM,
  /** Applies the whole history as one encoded update to an empty document, and reads the text. */
  MERGE,
  /**
   * Applies the second writer's encoded branch to the first writer's replica, and reads the text.
   */
  BRANCH,
  /** Sets one new field of a map per transaction, and saves the document. */
  FIELDS,
  /** Appends one element to a list per transaction, and saves the document. */
  LIST,
  /**
   * Commits the transactions to a text with bold marks, and saves the document. The first
   * transaction is not timed, and the first word of each of its patches is bold.
   */
  MARKS,
  /**
   * Syncs an empty node with a node that has one document per transaction, until all documents are
   * visible.
   */
  FILL,
  /**
   * Updates a document once per transaction, and waits each time until another node is notified.
   */
  FOLLOW,
  /** Like {@link #STREAM}, but passes all updates to the library's batch import. */
  BATCH,
  /** Opens the device's own file of one small document per transaction, and reads each document. */
  OPEN_MANY,
  /** Applies old moves one by one to a tree with a listener. The history is a {@link Script}. */
  MOVE,
  /**
   * Like {@link #RECEIVE}, with the file of {@link #REOPEN}, which Pleach then verifies. Libraries
   * with only one file format run only {@link #IMPORT}.
   */
  VERIFY,
  /** Like {@link #RECEIVE}, with the file of {@link #EXPORT}. */
  IMPORT,
  /** Computes only the SHA-256 digest of each block in Pleach's file of {@link #EXPORT}. */
  HASH,
  /**
   * Like {@link #AUTOSAVE}, but writes the history without the merged state, if the library has
   * such a format.
   */
  EXPORT,
  /**
   * Opens the device's own file of a {@link Script} {@link #MEMORY_COPIES} times, reads each copy,
   * and inserts a character. The result is the retained memory of one copy instead of a time.
   */
  MEMORY;

  /** The number of documents that one run of {@link #MEMORY} opens. */
  static final int MEMORY_COPIES = 2;

  /** Returns true if complete nodes are started and stopped around each run. */
  boolean usesNodes() {
    return this == FILL || this == FOLLOW;
  }

  /** Returns true if the task starts with a saved document that has the whole history. */
  boolean usesSavedDocument() {
    return this == SAVE || this == OPEN || this == RESUME || this == FORK || isStreamed();
  }

  /** Returns true if each commit of the saved document was encoded for peers. */
  boolean isStreamed() {
    return EnumSet.of(REOPEN, AUTOSAVE, RECEIVE, VERIFY, IMPORT, HASH, EXPORT).contains(this);
  }
}
