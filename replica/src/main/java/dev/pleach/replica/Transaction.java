package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.replica.internal.commit.TransactionWorkspace;
import dev.pleach.replica.internal.scheduling.EngineExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Collects edits and commits them atomically. A peer stores the transaction's blocks as they
 * arrive. The peer makes the changes visible to readers, views and subscribers only after the
 * blocks of all documents have arrived. See docs/TRANSACTIONS.md for the other conditions that end
 * this wait.
 *
 * <p>A transaction holds no lock or other resource of the replica, so an uncommitted transaction
 * can simply be abandoned. Thread-safe. Results complete on the engine thread.
 */
public final class Transaction {
  private final EngineExecutor executor;
  private final TransactionWorkspace workspace;
  private boolean isEnded; // Accessed only on the engine thread.

  Transaction(EngineExecutor executor, TransactionWorkspace workspace) {
    this.executor = executor;
    this.workspace = workspace;
  }

  /**
   * Applies edits atomically to working copies of their documents. The copies include the earlier
   * edits of this transaction. {@link #commit} calls each edit again, and an edit may also be
   * repeated before the commit.
   *
   * @return the result of each edit, without commits; fails like {@link Replica#edit(List)}
   */
  public CompletionStage<List<EditResult>> edit(List<DocumentEdit> edits) {
    List<DocumentEdit> copy = List.copyOf(edits);
    return executor.call(() -> requireOpen().edit(copy));
  }

  /**
   * Applies all edits to the current documents in one atomic, durable batch, and ends this
   * transaction.
   *
   * @param isValid called on the engine thread immediately before the edits are applied, with no
   *     other commit in between
   * @return the CIDs of the new blocks. The result is empty, and nothing is written, if {@code
   *     isValid} returns false, if an edit now throws, or if an edit writes in only one of its two
   *     runs
   */
  public CompletionStage<Optional<List<Cid>>> commit(BooleanSupplier isValid) {
    return executor.call(
        () -> {
          TransactionWorkspace current = requireOpen();
          isEnded = true;
          return isValid.getAsBoolean() ? current.commit() : Optional.empty();
        });
  }

  private TransactionWorkspace requireOpen() {
    if (isEnded) {
      throw new IllegalStateException("this transaction has ended");
    }
    return workspace;
  }
}
