package dev.pleach.replica;

import dev.pleach.dag.InternalApi;
import dev.pleach.dag.ScopeId;
import java.util.concurrent.CompletionStage;

/**
 * Tells a replica which scopes the application's layer will join by itself, so that a transaction
 * can wait for its parts in those scopes.
 *
 * @hidden
 */
@InternalApi
public interface ScopeDirectory {
  /**
   * Completes with false if a scope is known and will not be joined, and with true if the scope is
   * being joined or is not known yet. Called on the engine thread; may complete on any thread.
   *
   * @param referrer a joined scope that shares a transaction with the scope
   */
  CompletionStage<Boolean> mayJoin(ScopeMembership referrer, ScopeId scope);
}
