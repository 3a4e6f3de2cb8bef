package dev.pleach.replica.internal.scope;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.Direction;
import java.util.HashSet;
import java.util.Set;

/**
 * Which of the joined scopes are exchanged with a peer.
 *
 * @param isAll whether all are, those joined later too
 * @param scopes which, if not all
 * @param direction which way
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

  /** Returns what at least one of the two covers, in the direction of this one. */
  public Selection and(Selection other) {
    if (isAll || other.isAll) {
      return ALL.with(direction);
    }
    Set<ScopeId> both = new HashSet<>(scopes);
    both.addAll(other.scopes);
    return of(both).with(direction);
  }
}
