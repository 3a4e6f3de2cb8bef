package dev.pleach.dag.member.internal;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The assignment of a role, or of no role, to a member, with the collections that the role is
 * limited to. An empty set of collections means all collections. Among concurrent assignments, the
 * one that grants the least access wins.
 */
record RoleAssignment(EntryNode node, Optional<Role> role, SortedSet<ScopeId> scopes)
    implements Comparable<RoleAssignment> {
  private static final Comparator<RoleAssignment> LEAST_ACCESS_FIRST =
      Comparator.comparingInt(
              (RoleAssignment assignment) -> assignment.role.map(Role::ordinal).orElse(-1))
          .thenComparing(assignment -> assignment.scopes.isEmpty())
          .thenComparing(assignment -> assignment.scopes.size())
          .thenComparing(RoleAssignment::node);

  @Override
  public int compareTo(RoleAssignment other) {
    return LEAST_ACCESS_FIRST.compare(this, other);
  }

  boolean mayWrite(ScopeId scope) {
    return role.filter(Role::mayWrite).isPresent() && (scopes.isEmpty() || scopes.contains(scope));
  }
}
