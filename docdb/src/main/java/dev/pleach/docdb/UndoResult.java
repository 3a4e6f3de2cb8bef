package dev.pleach.docdb;

/** The result of {@link UndoManager#undoStep} or {@link UndoManager#redoStep}. */
public enum UndoResult {
  /**
   * The step was reverted in each of its documents. Within a document, the later writes of other
   * devices are preserved.
   */
  REVERTED,

  /**
   * The step was reverted in some of its documents. The other documents were erased, or had nothing
   * left to revert.
   */
  PARTLY_REVERTED,

  /**
   * The step was discarded and no document has changed, because erasures or the changes of other
   * devices had left nothing to revert. A step with a transaction has this result if that applies
   * to any of its documents.
   */
  NOTHING_TO_REVERT,

  /** There was no step. */
  NO_STEP
}
