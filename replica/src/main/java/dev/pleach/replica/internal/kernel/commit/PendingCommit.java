package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.port.Batch;

/** A change to stored documents that passes through the {@link CommitPipeline}. */
interface PendingCommit {
  /** Builds the atomic batch, including the rows that are derived from the documents. */
  Batch toBatch();

  /** Called when the batch is durable. Updates the state in memory, and notifies listeners. */
  void publish();

  /**
   * Called after the write has failed, as soon as the store accepts writes again. Publishes the
   * commit if the batch reached the store despite the failure. The call is repeated if it throws.
   */
  void recover();
}
