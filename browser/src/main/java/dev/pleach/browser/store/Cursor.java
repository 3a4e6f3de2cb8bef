package dev.pleach.browser.store;

/** Iterates over entries in ascending or descending key order. */
interface Cursor {
  /** Returns true if the cursor is past the last entry. */
  boolean isDone();

  /** Returns the current entry. The cursor must not be past the last entry. */
  Entry entry();

  /** Moves to the next entry. */
  void advance();
}
