package dev.pleach.docdb;

/**
 * Selects which state of a document a find-and-modify method, such as {@link
 * Collection#findOneAndUpdate}, returns.
 */
public enum Returned {
  /** The document as it was before the change. */
  BEFORE,
  /** The document as it is after the change. */
  AFTER
}
