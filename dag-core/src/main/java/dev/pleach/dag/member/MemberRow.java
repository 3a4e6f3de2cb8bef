package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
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
 * @param standing the role assignments for the member that no later assignment supersedes
 * @param since for each role up to the member's own, the entry since which the member has had at
 *     least that role
 * @param hadRole whether a role assignment for the member has ever taken effect
 * @param seen the blocks of the member that the members who revoked its permissions had received
 */
record MemberRow(
    PlacedEntry origin,
    SealedName name,
    Optional<Cid> invitedBy,
    List<Decision> standing,
    List<PlacedEntry> since,
    boolean hadRole,
    List<SeenBlocks> seen) {

  /**
   * Returns the member after one more role assignment, which supersedes the assignments that are
   * its ancestors.
   */
  MemberRow with(Decision decision, SeenBlocks newlySeen, PriorEntries past) {
    List<Decision> left = new ArrayList<>();
    for (Decision old : standing) {
      if (!past.isBefore(old.place(), decision.place())) {
        left.add(old);
      }
    }
    left.add(decision);
    Optional<Role> role = Collections.min(left).role();
    int roles = role.map(given -> given.ordinal() + 1).orElse(0);
    List<PlacedEntry> allSince = new ArrayList<>(since.subList(0, Math.min(roles, since.size())));
    while (allSince.size() < roles) {
      allSince.add(decision.place());
    }
    return new MemberRow(
        origin,
        name,
        invitedBy,
        List.copyOf(left),
        List.copyOf(allSince),
        hadRole || role.isPresent(),
        newlySeen.rows().isEmpty() ? seen : SeenBlocks.joined(seen, newlySeen));
  }

  /** Returns the role, or empty if the member was removed or its invite has no effect. */
  Optional<Role> role() {
    return standing.isEmpty() ? Optional.empty() : stands().role();
  }

  /** Returns the collections that the member is limited to. An empty set means all collections. */
  Set<ScopeId> only() {
    return standing.isEmpty() ? Set.of() : stands().only();
  }

  /**
   * Returns the entry since which the member has had at least this role, or empty if the member has
   * a lower role or none.
   */
  Optional<PlacedEntry> since(Role least) {
    return least.ordinal() < since.size()
        ? Optional.of(since.get(least.ordinal()))
        : Optional.empty();
  }

  /**
   * Returns true if the member may read only some collections, and therefore receives no content
   * key.
   */
  boolean isLimitedReader() {
    return role().equals(Optional.of(Role.READ)) && !only().isEmpty();
  }

  boolean mayWrite(ScopeId scope) {
    return role().isPresent()
        && role().get().mayWrite()
        && (only().isEmpty() || only().contains(scope));
  }

  private Decision stands() {
    return standing.size() == 1 ? standing.get(0) : Collections.min(standing);
  }
}
