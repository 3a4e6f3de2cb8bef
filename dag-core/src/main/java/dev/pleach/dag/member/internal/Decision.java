package dev.pleach.dag.member.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * An entry that takes rights from a member or a device, or a {@link RuleDecision}. Immutable.
 *
 * @param subject the id of the member, the key of the device, or the entry that changes rules
 * @param remaining the rights that the subject keeps
 * @param earlier the decisions about the subject that are ancestors of this decision
 * @param listings the listing of the entry itself, followed by further listings that belong to the
 *     decision
 * @param grants the later entries that have given the right to write back
 * @param isPlainSignOut true for a voluntary removal that lists nothing, and that nobody has
 *     amended
 */
record Decision(
    Digest subject,
    RoleAssignment remaining,
    Revocations.Predecessors earlier,
    List<Listing> listings,
    List<RoleAssignment> grants,
    boolean isPlainSignOut) {
  static Decision of(
      Digest subject,
      RoleAssignment remaining,
      Revocations.Predecessors earlier,
      List<Listing> listings) {
    boolean isPlainSignOut =
        listings.size() == 1
            && remaining.role().isEmpty()
            && Stream.of(RevocationEntries.VOLUNTARY, RevocationEntries.OWN_ACCOUNT)
                .map(plain -> plain.rows().toArray())
                .anyMatch(
                    rows -> Arrays.deepEquals(listings.get(0).cutoff().rows().toArray(), rows));
    return new Decision(subject, remaining, earlier, listings, List.of(), isPlainSignOut);
  }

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

  boolean isAboutRules() {
    return subject.equals(node().cid().digest());
  }

  /** Returns true if no admin has chosen to limit the subject, so that nothing is revoked. */
  boolean isVoluntary() {
    return has(CutoffMarker.VOLUNTARY)
        || !listings.get(0).isByAdmin()
        || (!isAboutRules()
            && node().authorization().orElseThrow().isSelfRevocation(node().entry()));
  }

  /** Returns true if another decision about the same subject is an ancestor of this decision. */
  boolean follows(Decision other) {
    return subject.equals(other.subject) && earlier.contains(other);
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

  /** Returns true if an admin device has decided a collection from its own copy. */
  boolean isDecidedByHolder(ScopeId scope) {
    return listings.stream()
        .anyMatch(
            one -> accepts(one) && one.decides(scope) && !one.cutoff().has(CutoffMarker.ADOPTED));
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
    List<Listing> former =
        accepts(listing) && listing.cutoff().has(CutoffMarker.WITHDRAWN)
            ? listings.stream().map(one -> one.after(listing)).toList()
            : listings;
    return new Decision(
        subject, remaining, earlier, AppendOnlyList.append(former, listing), grants, false);
  }

  Decision with(RoleAssignment grant) {
    return new Decision(
        subject, remaining, earlier, listings, AppendOnlyList.append(grants, grant), false);
  }
}
