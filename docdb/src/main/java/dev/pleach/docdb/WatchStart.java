package dev.pleach.docdb;

/** Selects whether a watch reports the documents that already match when the watch starts. */
public enum WatchStart {
  /** Reports only changes, starting with the next commit. */
  NOW,
  /**
   * Reports each document that already matches as added, and then reports changes, starting with
   * the next commit.
   */
  EXISTING
}
