package dev.pleach.files;

/** Is told how an import goes, on the caller's thread. */
public interface ImportListener {
  /** Tells one of {@link ImportResult#notes}, before the first document is stored. */
  default void note(String note) {}

  /** Tells of a document that is not stored. */
  default void refused(ImportResult.Refusal refusal) {}

  /** Tells how much of the file is read, from 0 to 100, whenever some documents are durable. */
  default void progress(long percent) {}
}
