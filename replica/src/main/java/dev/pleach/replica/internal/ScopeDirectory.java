package dev.pleach.replica.internal;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.Problem;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Provides what only the application's layer knows about scopes and their documents. The replica
 * calls the methods on the engine thread, possibly before {@code Replica.open} has returned. The
 * methods must not block, and their results may complete on any thread.
 */
public interface ScopeDirectory {
  /**
   * Completes with false if a scope is known and will not be joined, and with true if the scope is
   * being joined or is not known yet. A transaction waits for its parts in the latter scopes.
   *
   * @param referrer a joined scope that shares a transaction with the scope
   */
  CompletionStage<Boolean> mayJoin(ScopeMembership referrer, ScopeId scope);

  /** Returns the common scope of a scope's database, or empty if the database is unknown. */
  default Optional<ScopeId> commonScopeOf(ScopeMembership scope) {
    return Optional.empty();
  }

  /** Opens an evaluator of filters. Without an evaluator, peers are served only by id. */
  default CompletionStage<Optional<FilterEvaluator>> openEvaluator(ScopeMembership scope) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** Returns the start of a problem's message, which names the collection and the document. */
  default CompletionStage<String> describeSubject(ScopeMembership memberLog, Problem problem) {
    return CompletableFuture.completedFuture("");
  }

  /** Downloads a chunk set that a host needs or is about to delete. */
  default CompletionStage<Void> download(ChunkSet set) {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns false if this device must not download attachments that no reader has requested. */
  default boolean hasRoomForAttachments() {
    return true;
  }

  /**
   * Joins a scope if the catalogue lists the scope as a dropped collection that this device wants.
   */
  default CompletionStage<Void> joinIfDropped(ScopeMembership catalogue, ScopeId scope) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Calls {@code Erasures.rebaseScope} if a scope whose erasure is revoked is a local collection.
   */
  default CompletionStage<Void> rebaseHiddenEdits(ScopeMembership catalogue, ScopeId restored) {
    return CompletableFuture.completedFuture(null);
  }

  /** Returns true if {@link #isBlocked} may be true for some scope. */
  default boolean hasBlockedScopes() {
    return false;
  }

  /**
   * Returns true if the operator has blocked the user of a hosted scope. The replica syncs such a
   * scope with no peer. Call {@link Replica#applyUserBlock} after the result has changed.
   */
  default boolean isBlocked(ScopeMembership scope) {
    return false;
  }

  /**
   * Returns false while the replica must refuse connections, because it cannot tell which scopes
   * are blocked.
   */
  default boolean acceptsPeers() {
    return true;
  }

  /** Returns true only if each document that matches one filter also matches another filter. */
  default boolean implies(Value.ByteString narrow, Value.ByteString wide) {
    return narrow.equals(wide);
  }
}
