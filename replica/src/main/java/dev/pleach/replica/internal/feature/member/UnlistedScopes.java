package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.scope.Scopes;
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
final class UnlistedScopes {
  private final Scopes scopes;
  private final DatabaseId database;
  private final Set<ScopeSecret> listed = new HashSet<>();

  /** All unlisted scopes, and possibly some scopes that have been listed since. */
  private final SortedSet<ScopeId> candidates = new TreeSet<>();

  private Optional<MemberState> lastState = Optional.empty();

  UnlistedScopes(Scopes scopes, DatabaseId database) {
    this.scopes = scopes;
    this.database = database;
  }

  void onJoined(ScopeId scope) {
    candidates.add(scope);
  }

  /** Returns the scopes that the given state of the log does not list, sorted by id. */
  List<ScopeMembership> find(MemberState state) {
    lastState.flatMap(state::scopesAfter).ifPresentOrElse(listed::addAll, () -> rebuild(state));
    lastState = Optional.of(state);
    candidates.removeIf(scope -> scopes.find(scope).filter(this::isUnlisted).isEmpty());
    return candidates.stream().map(scopes::require).toList();
  }

  private void rebuild(MemberState state) {
    listed.clear();
    listed.addAll(state.scopes());
    candidates.addAll(scopes.scopesOf(database));
  }

  private boolean isUnlisted(ScopeMembership membership) {
    return membership.closedDatabase().equals(Optional.of(database))
        && !membership.isMemberLog()
        && !listed.contains(membership.secret());
  }
}
