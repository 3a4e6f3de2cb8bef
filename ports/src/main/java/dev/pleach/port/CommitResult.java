package dev.pleach.port;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;

/** The result of committing a batch. */
public sealed interface CommitResult {
  /** The batch is durable and visible. */
  record Committed() implements CommitResult {}

  /**
   * Nothing was written, because the heads of a document differ from the expected heads.
   *
   * @param document the first such document in the batch
   * @param actual the current heads of that document
   */
  record HeadsMoved(DocumentId document, Frontier actual) implements CommitResult {}
}
