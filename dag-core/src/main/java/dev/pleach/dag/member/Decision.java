package dev.pleach.dag.member;

import dev.pleach.dag.ScopeId;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The assignment of a role, or of no role, to a member, with the collections that the role is
 * limited to. An empty set of collections means all collections. Among concurrent assignments, the
 * one that grants the least access wins.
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
