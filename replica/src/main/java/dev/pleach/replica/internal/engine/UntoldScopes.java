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
 * Tracks the joined scopes of a private database that its member log does not list. The set is
 * updated incrementally from the log and from joins, so a new collection does not require a scan of
 * all collections. Must be used only on the engine thread.
 */
final class UntoldScopes {
  private final Scopes scopes;
  private final DatabaseId database;
  private final Set<ScopeSecret> told = new HashSet<>();

  /** All unlisted scopes, and possibly some scopes that have been listed since. */
  private final SortedSet<ScopeId> candidates = new TreeSet<>();

  private Optional<MemberState> followed = Optional.empty();

  UntoldScopes(Scopes scopes, DatabaseId database) {
    this.scopes = scopes;
    this.database = database;
  }

  void joined(ScopeId scope) {
    candidates.add(scope);
  }

  /** Returns the scopes that the given state of the log does not list, sorted by id. */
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
