package dev.pleach.dag.member;

import dev.pleach.dag.ScopeId;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedSet;

/**
 * A role that a member was given, or none, and the collections it is limited to, all if there are
 * none. Of decisions that were made apart the least stands.
 */
record Decision(PlacedEntry place, Optional<Role> role, SortedSet<ScopeId> only)
    implements Comparable<Decision> {
  private static final Comparator<Decision> LESS_FIRST =
      Comparator.comparingInt((Decision decision) -> decision.role.map(Role::ordinal).orElse(-1))
          .thenComparing(decision -> decision.only.isEmpty())
          .thenComparing(decision -> decision.only.size())
          .thenComparing(Decision::place);

  @Override
  public int compareTo(Decision other) {
    return LESS_FIRST.compare(this, other);
  }
}
