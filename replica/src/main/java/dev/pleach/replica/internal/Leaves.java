package dev.pleach.replica.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.RemovalReason;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.engine.DeferredLeaves;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.state.receipt.ScopeReceipts;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Leaves scopes without losing the changes that exist only on this device. Such a scope is
 * <i>leaving</i>: the scope syncs, also after restarts, until a peer or a remote storage has
 * accepted the data. Joining the scope again cancels the request.
 *
 * <p>Thread-safe. Results complete on the engine thread.
 */
public final class Leaves {
  private final EngineExecutor executor;
  private final DeferredLeaves leaves;
  private final Scopes scopes;
  private final BooleanSupplier hasWorkingStorage;

  Leaves(
      EngineExecutor executor,
      DeferredLeaves leaves,
      Scopes scopes,
      BooleanSupplier hasWorkingStorage) {
    this.hasWorkingStorage = hasWorkingStorage;
    this.executor = executor;
    this.leaves = leaves;
    this.scopes = scopes;
  }

  /**
   * Does what {@link Replica#leave} does, now or later.
   *
   * @param label describes the scope in {@link #labels}
   * @return true if the scope was left now
   */
  public CompletionStage<Boolean> leaveWhenSent(ScopeId scope, String label) {
    return request(scope, DeferredLeaves.Mode.LEAVE, label);
  }

  /**
   * Does what {@link #leaveWhenSent} does, but also waits for the leaving scopes whose labels start
   * with the given label.
   */
  public CompletionStage<Boolean> leaveLast(ScopeId scope, String label) {
    return request(scope, DeferredLeaves.Mode.LEAVE_LAST, label);
  }

  /**
   * Does what {@link Replica#discard} does, as soon as other holders have accepted the documents
   * and the attachments. A scope that is not joined is deleted only if {@link #mayDiscard} is true.
   * See {@link #leaveWhenSent}.
   */
  public CompletionStage<Boolean> discardWhenSent(ScopeId scope, String label) {
    return request(scope, DeferredLeaves.Mode.DISCARD, label);
  }

  private CompletionStage<Boolean> request(ScopeId scope, DeferredLeaves.Mode mode, String label) {
    return executor.call(() -> leaves.request(scope, mode, label)).thenCompose(left -> left);
  }

  /**
   * Waits briefly for the connected peers to accept a leaving scope. Completes with true if the
   * scope was left.
   */
  public CompletionStage<Boolean> awaitAnswers(ScopeId scope) {
    return executor.composeWait(() -> leaves.awaitAnswers(scope));
  }

  /**
   * Returns a record that makes the next leave of a joined scope collect a receipt, with which
   * {@link #discardWhenSent} can delete the scope later. Joining the scope again voids the receipt.
   */
  public StateRecord receiptRequest(ScopeId scope) {
    return ScopeReceipts.request(scope);
  }

  /** Returns the record that deletes a requested or granted receipt. */
  public StateRecord receiptRemoval(ScopeId scope) {
    return ScopeReceipts.removal(scope);
  }

  /** Completes with true if none of some scopes is joined, and each has a receipt or no data. */
  public CompletionStage<Boolean> mayDiscard(Set<ScopeId> all) {
    return executor.call(() -> all.stream().allMatch(leaves.receipts()::mayDiscard));
  }

  /**
   * Completes with those scopes of which the store has documents, or attachments of evicted
   * documents. The value is true if the scope has documents.
   */
  public CompletionStage<Map<ScopeId, Boolean>> findStored(Set<ScopeId> candidates) {
    return executor.call(() -> leaves.receipts().findStored(candidates));
  }

  /** Returns the reason why each scope is leaving, except for scopes that only wait for others. */
  public CompletionStage<Map<ScopeId, RemovalReason>> reasons() {
    return executor.call(() -> leaves.reasons(hasWorkingStorage.getAsBoolean()));
  }

  /** Returns the joined scopes of a private database, with the member log last. */
  public CompletionStage<List<ScopeId>> scopesOf(DatabaseId database) {
    ScopeId log = ScopeMembership.memberLog(database).scopeId();
    return executor.call(
        () ->
            scopes.scopesOf(database).stream().sorted(Comparator.comparing(log::equals)).toList());
  }

  /** Returns the label of each leaving scope. */
  public CompletionStage<Map<ScopeId, String>> labels() {
    return executor.call(() -> leaves.labels());
  }

  /** Gives up the unsent changes of a leaving scope, and carries out the request now. */
  public CompletionStage<Void> leaveNow(ScopeId scope) {
    return executor.call(() -> leaves.leaveNow(scope)).thenCompose(left -> left);
  }

  /** Completes when a scope is not leaving, which may be at once. */
  public CompletionStage<Void> whenEnded(ScopeId scope) {
    return executor.call(() -> leaves.whenEnded(scope)).thenCompose(ended -> ended);
  }
}
