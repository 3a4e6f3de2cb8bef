package dev.pleach.dag.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import java.util.List;
import java.util.Set;

/**
 * An entry that takes rights from a member or a device. Immutable.
 *
 * @param subject the id of the member, or the key of the device
 * @param remaining the rights that the subject keeps
 * @param earlier the decisions about the subject that are ancestors of this decision
 * @param listings the listing of the entry itself, followed by further listings that belong to the
 *     decision
 * @param grants the later entries that have given the right to write back
 * @param laterAuthors the author keys with which a removed device has joined again
 */
record Decision(
    Digest subject,
    RoleAssignment remaining,
    Set<EntryNode> earlier,
    List<Listing> listings,
    List<RoleAssignment> grants,
    List<AuthorId> laterAuthors) {
  EntryNode node() {
    return remaining.node();
  }

  private boolean has(CutoffMarker marker) {
    return listings.get(0).cutoff().has(marker);
  }

  /** Returns false for a decision of an earlier release. */
  boolean isCurrent() {
    return has(CutoffMarker.CURRENT);
  }

  /** Returns true if no admin has chosen to limit the subject, so that nothing is revoked. */
  boolean isVoluntary() {
    return has(CutoffMarker.VOLUNTARY)
        || !listings.get(0).isByAdmin()
        || node().authorization().orElseThrow().isSelfRevocation(node().entry());
  }

  /** Returns true if the decision also applies to the former devices of linked members. */
  boolean coversAccount() {
    return has(CutoffMarker.ACCOUNT);
  }

  /** Returns true if this decision or a later grant follows the current rule. */
  boolean limitsAdmins() {
    return isCurrent()
        || grants.stream()
            .anyMatch(
                grant ->
                    grant.node().entry() instanceof Entry.AssignRole entry
                        && entry.cutoff().has(CutoffMarker.CURRENT));
  }

  boolean accepts(Listing listing) {
    return !isCurrent() || listing.isByOtherAdmin(subject);
  }

  boolean isDecided(ScopeId scope) {
    return listings.stream().anyMatch(listing -> accepts(listing) && listing.decides(scope));
  }

  boolean deniesWriting(ScopeId scope) {
    return !remaining.mayWrite(scope) && grants.stream().noneMatch(grant -> grant.mayWrite(scope));
  }

  /**
   * Returns true if the decision has taken the role of an admin or an owner. No later grant changes
   * the result.
   */
  boolean denies(Role role, ScopeId scope) {
    boolean hadRole =
        has(CutoffMarker.FROM_OWNER) || (role == Role.ADMIN && has(CutoffMarker.FROM_ADMIN));
    return limitsAdmins()
        && (!remaining.mayWrite(scope)
            || (hadRole && remaining.role().orElseThrow().compareTo(role) < 0));
  }

  Decision with(Listing listing) {
    return new Decision(
        subject, remaining, earlier, Revocations.append(listings, listing), grants, laterAuthors);
  }

  Decision with(RoleAssignment grant) {
    return new Decision(
        subject, remaining, earlier, listings, Revocations.append(grants, grant), laterAuthors);
  }

  Decision with(AuthorId author) {
    return new Decision(
        subject, remaining, earlier, listings, grants, Revocations.append(laterAuthors, author));
  }
}
