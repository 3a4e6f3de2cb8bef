package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.Direction;
import java.util.HashSet;
import java.util.Set;

/**
 * The joined scopes that are exchanged with a peer, and the direction of the exchange.
 *
 * @param isAll true if all scopes are selected, including those that are joined later
 * @param scopes the selected scopes, unless all are selected
 * @param direction the direction in which blocks are exchanged
 */
public record Selection(boolean isAll, Set<ScopeId> scopes, Direction direction) {
  public static final Selection ALL = new Selection(true, Set.of(), Direction.BOTH);
  public static final Selection NOTHING = of(Set.of());

  /** Copies the set. */
  public Selection {
    scopes = Set.copyOf(scopes);
  }

  public static Selection of(Set<ScopeId> scopes) {
    return new Selection(false, scopes, Direction.BOTH);
  }

  public Selection with(Direction other) {
    return new Selection(isAll, scopes, other);
  }

  public boolean covers(ScopeId scope) {
    return isAll || scopes.contains(scope);
  }

  /** Returns the union of the two selections, with the direction of this selection. */
  public Selection union(Selection other) {
    if (isAll || other.isAll) {
      return ALL.with(direction);
    }
    Set<ScopeId> both = new HashSet<>(scopes);
    both.addAll(other.scopes);
    return of(both).with(direction);
  }
}
