package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies the revocation rule to one author in one collection: an act that is concurrent with the
 * loss of its right counts only if another admin has listed the act. In an undecided collection,
 * all acts count. Immutable.
 */
public final class AuthorRights {
  private final MemberState state;
  private final ScopeId scope;
  private final List<Decision> decisions = new ArrayList<>();
  private final List<Listing> accepted = new ArrayList<>();
  private final Seen writes;
  private final boolean isUnadmitted;
  private final boolean isRevoked;

  AuthorRights(MemberState state, AuthorId author, ScopeId scope) {
    this.state = state;
    this.scope = scope;
    isUnadmitted = state.rejoins().unadmittedAuthors().containsKey(author);
    isRevoked = state.rejoins().revokedAuthors().containsKey(author);
    DeviceRecord found =
        Optional.ofNullable(state.authors().get(author)).map(state.devices()::get).orElse(null);
    if (found != null) {
      for (Digest subject :
          List.of(
              state.memberOf(author).orElseThrow().digest(), Revocations.subjectOf(found.key()))) {
        Revocations all = state.adminRecords().about(subject);
        decisions.addAll(all.applyingTo(author));
        accepted.addAll(all.accepted());
      }
      Optional.ofNullable(state.rejoins().retiredAuthors().get(author))
          .ifPresent(retired -> decisions.removeIf(retired::isExemptFrom));
      Cid account = state.memberId(author).orElseThrow();
      // A linked member without a device gets no entries of its own.
      if (!state.memberOf(author).equals(Optional.of(account))
          && (!found.isActive() || state.device(author).isEmpty())) {
        state.adminRecords().about(account.digest()).decisions().stream()
            .filter(Decision::coversAccount)
            .forEach(decisions::add);
      }
    }
    writes =
        found == null
            ? Seen.NONE
            : findWrites(
                found,
                Objects.requireNonNull(
                    state.memberRecords().get(state.memberOf(author).orElseThrow())));
  }

  /** Returns the blocks that count as writes. */
  public Seen writes() {
    return writes;
  }

  /** Returns true if all writes count only because no admin has decided the collection yet. */
  public boolean isUndecided() {
    return writes.isAll()
        && decisions.stream()
            .anyMatch(
                one -> !one.isVoluntary() && one.deniesWriting(scope) && !one.isDecided(scope));
  }

  private Seen findWrites(DeviceRecord row, MemberRecord member) {
    if (!member.hadRole() || !(row.wasActive() || wasAddedDuringRemoval(row))) {
      return accepted.isEmpty() ? Seen.NONE : Seen.of(rows(accepted.stream()));
    }
    if (isRevoked) {
      Digest subject = Revocations.subjectOf(row.key());
      return Seen.of(
          rows(listings().filter(one -> one.isByOtherAdmin(subject) || accepted.contains(one))));
    }
    if (decisions.stream().noneMatch(Decision::limitsAdmins)) {
      return formerRule(row, member);
    }
    List<Decision> denying =
        decisions.stream()
            .filter(
                one ->
                    Optional.ofNullable(state.memberRecords().get(Cid.ofBlock(one.subject())))
                        .map(subject -> !subject.mayWrite(scope))
                        .orElse(one.isCurrent() || !row.isActive()))
            .filter(one -> one.deniesWriting(scope) && one.isDecided(scope))
            .toList();
    if (denying.isEmpty()) {
      return Seen.ALL;
    }
    List<Listing> counting =
        listings()
            .filter(listing -> denying.stream().allMatch(one -> counts(listing, one)))
            .toList();
    return Seen.of(rows(withoutLateAmendments(counting, denying)));
  }

  /**
   * Omits the automatic amendments that a decision with its own cutoff had not received, because
   * the caller of that decision was told that later acts have no effect. An adopted proposal also
   * yields to the amendment of a device that has the collection, and has read its transactions.
   */
  private Stream<Listing> withoutLateAmendments(List<Listing> counting, List<Decision> denying) {
    List<Listing> own = denying.stream().map(one -> one.listings().get(0)).toList();
    List<Listing> byHolders =
        denying.stream()
            .flatMap(one -> one.listings().stream())
            .filter(one -> one.decides(scope) && !one.cutoff().has(CutoffMarker.ADOPTED))
            .filter(counting::contains)
            .toList();
    return counting.stream()
        .filter(
            one ->
                !one.cutoff().has(CutoffMarker.AUTOMATIC)
                    || byHolders.stream()
                        .filter(
                            other -> own.contains(other) || one.cutoff().has(CutoffMarker.ADOPTED))
                        .allMatch(other -> one.node().isAmongAncestorsOf(Stream.of(other.node()))));
  }

  /** A removed device may accept its own writes once the device has joined again as an admin. */
  private boolean counts(Listing listing, Decision decision) {
    return decision.accepts(listing)
        || (accepted.contains(listing)
            && state
                .adminRecords()
                .about(decision.subject())
                .isExempt(listing.node().author(), decision));
  }

  /**
   * Returns true if only a concurrent removal of its member has kept a device from joining. The
   * decisions about the member then apply.
   */
  private boolean wasAddedDuringRemoval(DeviceRecord row) {
    return decisions.stream()
            .anyMatch(one -> one.limitsAdmins() && one.remaining().role().isEmpty())
        && row.effectiveChange()
            .invite()
            .filter(invite -> invite.entry() instanceof Entry.InviteDevice)
            .filter(
                invite ->
                    Objects.requireNonNull(state.invites().get(invite.cid())).changes().stream()
                        .allMatch(change -> change.node().equals(invite)))
            .flatMap(invite -> state.device(invite.author()))
            .map(state.devices()::get)
            .filter(DeviceRecord::isActive)
            .isPresent();
  }

  /** Keeps the results of the decisions of earlier releases. */
  private Seen formerRule(DeviceRecord row, MemberRecord member) {
    if (row.isActive() && member.mayWrite(scope)) {
      return Seen.ALL;
    }
    List<byte[]> rows = new ArrayList<>();
    member.cutoffs().forEach(cutoff -> cutoff.prefixesIn(scope).ifPresent(rows::add));
    row.cutoffs().forEach(cutoff -> cutoff.prefixesIn(scope).ifPresent(rows::add));
    if (rows.isEmpty()) {
      return Seen.ALL;
    }
    rows.addAll(rows(accepted.stream()));
    return Seen.of(rows);
  }

  private Stream<Listing> listings() {
    return Stream.concat(
        decisions.stream()
            .filter(one -> !one.isPlainSignOut())
            .flatMap(one -> one.listings().stream()),
        accepted.stream());
  }

  private List<byte[]> rows(Stream<Listing> listings) {
    return listings.flatMap(one -> one.cutoff().prefixesIn(scope).stream()).toList();
  }

  /** Returns true if {@link #actsAs} may exclude a block. */
  public boolean hasLostRole() {
    return isUnadmitted
        || decisions.stream()
            .anyMatch(one -> one.denies(Role.ADMIN, scope) || one.denies(Role.OWNER, scope));
  }

  /** Returns which of the blocks that name a state count with the role of an admin or an owner. */
  public Seen actsAs(Role role, MemberState named) {
    if (isUnadmitted) {
      return Seen.NONE;
    }
    List<Decision> unseen =
        decisions.stream()
            .filter(
                one ->
                    one.denies(role, scope)
                        && named.adminRecords().about(one.subject()).decisions().stream()
                            .noneMatch(known -> known.node().equals(one.node())))
            .toList();
    // A later decision lists the acts after a new promotion, and must not list the void acts with
    // them.
    List<Decision> first =
        unseen.stream()
            .filter(
                one ->
                    unseen.stream()
                        .noneMatch(
                            other ->
                                other.isCurrent() && other.isDecided(scope) && one.follows(other)))
            .filter(one -> one.isDecided(scope))
            .toList();
    if (first.isEmpty()) {
      return Seen.ALL;
    }
    // A decision of an earlier release may have its blocks in several entries.
    boolean hasFormer = first.stream().anyMatch(one -> !one.isCurrent());
    List<Listing> counting =
        decisions.stream()
            .filter(
                one ->
                    hasFormer
                        ? !one.isCurrent()
                        : first.contains(one) && one.subject().equals(first.get(0).subject()))
            .flatMap(one -> one.listings().stream().filter(one::accepts))
            .toList();
    return Seen.of(
        withoutLateAmendments(counting, first).flatMap(one -> one.adminRows(scope)).toList());
  }

  /** Returns true if any entry lists a block. */
  public boolean isListed(Cid block) {
    return Seen.of(listings().flatMap(one -> one.adminRows(scope)).toList()).names(block);
  }

  /** Returns true if an admin has accepted a block after its revocation. */
  public boolean isAccepted(Cid block) {
    return Seen.of(rows(accepted.stream())).names(block);
  }

  /**
   * Returns a value that changes whenever a result of {@link #actsAs} or {@link #isAccepted} may
   * change.
   */
  public Set<Cid> version() {
    return hasLostRole()
        ? listings()
            .filter(Listing::isByAdmin)
            .map(one -> one.node().cid())
            .collect(Collectors.toSet())
        : Set.of();
  }
}
