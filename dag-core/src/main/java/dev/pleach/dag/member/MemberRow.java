package dev.pleach.dag.member;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A member as the log has it.
 *
 * @param origin the entry by which it came
 * @param invitedBy the member who invited it
 * @param standing the decisions about it that no later one replaces
 * @param since for each role up to its own the entry by which it got as much
 * @param hadRole whether it has ever had one that counts
 * @param seen what those who took rights away had of it
 */
record MemberRow(
    PlacedEntry origin,
    SealedName name,
    Optional<Cid> invitedBy,
    List<Decision> standing,
    List<PlacedEntry> since,
    boolean hadRole,
    List<SeenBlocks> seen) {

  /** Returns the member with one more decision, which replaces those it was made in sight of. */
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

  /** Returns its role; empty if it was taken out, or if its invite does not count. */
  Optional<Role> role() {
    return standing.isEmpty() ? Optional.empty() : stands().role();
  }

  /** Returns the collections it is limited to; none if all. */
  Set<ScopeId> only() {
    return standing.isEmpty() ? Set.of() : stands().only();
  }

  /** Returns the entry since which it has had at least this role, if it has. */
  Optional<PlacedEntry> since(Role least) {
    return least.ordinal() < since.size()
        ? Optional.of(since.get(least.ordinal()))
        : Optional.empty();
  }

  /** Returns true if it reads some collections alone, and gets no content key. */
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
