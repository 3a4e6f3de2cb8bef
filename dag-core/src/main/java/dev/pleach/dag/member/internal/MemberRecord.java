package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The state of a member in the member log.
 *
 * @param origin the entry that added the member
 * @param invitedBy the member who created the invite
 * @param assignments the role assignments for the member that no later assignment supersedes
 * @param since for each role up to the member's own, the entry since which the member has had at
 *     least that role
 * @param hadRole whether a role assignment for the member has ever taken effect
 * @param cutoffs the blocks of the member that the members who revoked its permissions had received
 */
record MemberRecord(
    EntryNode origin,
    SealedName name,
    Optional<Cid> invitedBy,
    List<RoleAssignment> assignments,
    List<EntryNode> since,
    boolean hadRole,
    List<RevocationCutoff> cutoffs) {

  /**
   * Returns the member after one more role assignment, which supersedes the assignments that are
   * its ancestors.
   */
  MemberRecord with(RoleAssignment assignment, RevocationCutoff newCutoff, CausalContext context) {
    List<RoleAssignment> remaining = new ArrayList<>();
    for (RoleAssignment old : assignments) {
      if (!context.happenedBefore(old.node(), assignment.node())) {
        remaining.add(old);
      }
    }
    remaining.add(assignment);
    Optional<Role> role = Collections.min(remaining).role();
    int roles = role.map(given -> given.ordinal() + 1).orElse(0);
    List<EntryNode> allSince = new ArrayList<>(since.subList(0, Math.min(roles, since.size())));
    while (allSince.size() < roles) {
      allSince.add(assignment.node());
    }
    return new MemberRecord(
        origin,
        name,
        invitedBy,
        List.copyOf(remaining),
        List.copyOf(allSince),
        hadRole || role.isPresent(),
        newCutoff.rows().isEmpty() ? cutoffs : AppendOnlyList.append(cutoffs, newCutoff));
  }

  /** Returns the role, or empty if the member was removed or its invite has no effect. */
  Optional<Role> role() {
    return assignments.isEmpty() ? Optional.empty() : effectiveAssignment().role();
  }

  /** Returns true if the member was added with a role, and has had no other assignment. */
  boolean hasAlwaysHad(Role only) {
    return role().equals(Optional.of(only))
        && assignments.stream().allMatch(one -> one.node().equals(origin));
  }

  /** Returns the collections that the member is limited to. An empty set means all collections. */
  Set<ScopeId> scopes() {
    return assignments.isEmpty() ? Set.of() : effectiveAssignment().scopes();
  }

  /**
   * Returns the entry since which the member has had at least this role, or empty if the member has
   * a lower role or none.
   */
  Optional<EntryNode> since(Role minimum) {
    return minimum.ordinal() < since.size()
        ? Optional.of(since.get(minimum.ordinal()))
        : Optional.empty();
  }

  /**
   * Returns true if the member may read only some collections, and therefore receives no content
   * key.
   */
  boolean isLimitedReader() {
    return role().equals(Optional.of(Role.READ)) && !scopes().isEmpty();
  }

  boolean mayWrite(ScopeId scope) {
    return !assignments.isEmpty() && effectiveAssignment().mayWrite(scope);
  }

  private RoleAssignment effectiveAssignment() {
    return assignments.size() == 1 ? assignments.get(0) : Collections.min(assignments);
  }
}
