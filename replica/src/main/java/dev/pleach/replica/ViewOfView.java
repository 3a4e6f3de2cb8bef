package dev.pleach.replica;

/**
 * A {@link ViewFunction} that can also derive its rows from the rows of another view, like an index
 * from a table. If the source view is open and up to date, a new view is built from the source rows
 * without merging any document.
 */
public interface ViewOfView extends ViewFunction {
  /**
   * Returns the name of the source view. The source view must be in the same scope and have at most
   * one row per document.
   */
  String source();

  /**
   * Adds the rows that {@link #derive} would add for the document of a source row. A document
   * without a source row has no rows in this view. Called on the engine thread.
   *
   * @return false, before adding any row, if the source row does not contain enough information.
   *     The document is merged in that case, and also if this method throws
   */
  boolean deriveFrom(ViewRow source, Rows rows);
}
