package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.ScopeId;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The scopes that a one-time sync covers: all scopes, or the scopes of one database, including
 * those that are joined during the sync. Must be used only on the engine thread.
 */
public final class SyncTarget {
  public static final SyncTarget ALL = new SyncTarget(Optional.empty(), scope -> scope);

  private final Optional<ScopeId> database;
  private final UnaryOperator<ScopeId> commonScopes;

  private SyncTarget(Optional<ScopeId> database, UnaryOperator<ScopeId> commonScopes) {
    this.database = database;
    this.commonScopes = commonScopes;
  }

  /**
   * Returns the target for the database with a common scope.
   *
   * @param commonScopes returns the common scope of a scope's database
   */
  public static SyncTarget ofDatabase(ScopeId commonScope, UnaryOperator<ScopeId> commonScopes) {
    return new SyncTarget(Optional.of(commonScope), commonScopes);
  }

  public boolean isAll() {
    return database.isEmpty();
  }

  /** Returns the common scope of the database, or empty for {@link #ALL}. */
  public Optional<ScopeId> database() {
    return database;
  }

  public boolean contains(ScopeId scope) {
    return database.isEmpty() || database.get().equals(commonScopes.apply(scope));
  }
}
