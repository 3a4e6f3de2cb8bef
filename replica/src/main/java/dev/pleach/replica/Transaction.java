package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.replica.internal.commit.Rehearsal;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Edits that are gathered one by one and made together. Peers store its blocks as they come, and
 * show none of its documents anew, to readers, views or subscribers, before the others have come
 * too; docs/TRANSACTIONS.md says what ends that wait.
 *
 * <p>It holds nothing of the replica, so one that is not committed is just left. Any thread may
 * call; results complete on the engine's lane.
 */
public final class Transaction {
  private final EngineExecutor lane;
  private final Rehearsal rehearsal;
  private boolean isOver; // for the lane

  Transaction(EngineExecutor lane, Rehearsal rehearsal) {
    this.lane = lane;
    this.rehearsal = rehearsal;
  }

  /**
   * Tries edits, all or none, on copies of their documents that have the earlier edits of this
   * transaction. Each edit is called again by {@link #commit}, and perhaps before.
   *
   * @return what each leaves, without commits; fails as {@link Replica#edit(List)} does
   */
  public CompletionStage<List<EditResult>> edit(List<DocumentEdit> edits) {
    List<DocumentEdit> own = List.copyOf(edits);
    return lane.call(() -> open().edit(own));
  }

  /**
   * Makes all edits on the documents as they are now, in one atomic, durable batch, and ends this
   * transaction.
   *
   * @param isValid asked on the lane right before, with no commit in between
   * @return the blocks; empty, with nothing written, if it is not valid, or if an edit now throws,
   *     writes nothing though it did, or the other way round
   */
  public CompletionStage<Optional<List<Cid>>> commit(BooleanSupplier isValid) {
    return lane.call(
        () -> {
          Rehearsal last = open();
          isOver = true;
          return isValid.getAsBoolean() ? last.commit() : Optional.empty();
        });
  }

  private Rehearsal open() {
    if (isOver) {
      throw new IllegalStateException("this transaction has ended");
    }
    return rehearsal;
  }
}
