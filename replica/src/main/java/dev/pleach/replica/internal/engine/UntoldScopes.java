package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.member.MemberState;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.scope.Scopes;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The joined scopes of a closed database that its member log does not name. It follows the log and
 * the joins, so a new collection costs no look at all others. For the engine's lane alone.
 */
final class UntoldScopes {
  private final Scopes scopes;
  private final DatabaseId database;
  private final Set<ScopeSecret> told = new HashSet<>();

  /** All that are untold, and some that are not any more. */
  private final SortedSet<ScopeId> candidates = new TreeSet<>();

  private Optional<MemberState> followed = Optional.empty();

  UntoldScopes(Scopes scopes, DatabaseId database) {
    this.scopes = scopes;
    this.database = database;
  }

  void joined(ScopeId scope) {
    candidates.add(scope);
  }

  /** Returns them by what the log says now, in the order of their ids. */
  List<ScopeMembership> by(MemberState now) {
    followed.flatMap(now::scopesAfter).ifPresentOrElse(told::addAll, () -> beginAnew(now));
    followed = Optional.of(now);
    candidates.removeIf(scope -> scopes.find(scope).filter(this::isUntold).isEmpty());
    return candidates.stream().map(scopes::require).toList();
  }

  private void beginAnew(MemberState now) {
    told.clear();
    told.addAll(now.scopes());
    candidates.addAll(scopes.of(database));
  }

  private boolean isUntold(ScopeMembership one) {
    return one.closedDatabase().equals(Optional.of(database))
        && !one.isMemberLog()
        && !told.contains(one.secret());
  }
}
