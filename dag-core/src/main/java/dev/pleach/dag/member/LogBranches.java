package dev.pleach.dag.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Chooses the links of the entries that must not continue the log at its heads
 * (docs/spec/members.md#final-removals). A revocation voids only concurrent entries, and a removed
 * device cannot be removed again at the heads. Such an entry therefore starts a branch at an
 * earlier state. Not thread-safe.
 *
 * @hidden
 */
@InternalApi
public final class LogBranches {
  private final MemberLog log;
  private final PublicKey self;

  /** Creates the view of a log for the device that writes the entries. */
  public LogBranches(MemberLog log, PublicKey self) {
    this.log = log;
    this.self = self;
  }

  /**
   * The place at which a device is removed.
   *
   * @param devices the device, followed by the devices that it has added concurrently with its
   *     first removal, and that are out only because of that removal
   */
  public record Removal(List<Cid> links, List<PublicKey> devices) {}

  /**
   * Returns the place at which this device removes a device as an admin. Returns empty if this
   * device is no admin there, or if another removal would add nothing.
   *
   * @param atStart the heads at the start of the call. The removal is concurrent with later
   *     entries, except those that another device knew when that device removed the same device.
   */
  public Optional<Removal> forRemoval(PublicKey device, List<Cid> atStart) {
    List<Cid> known = withLaterRemovals(device, atStart);
    Set<EntryNode> earlier = log.withAncestors(known);
    Set<EntryNode> removals = new HashSet<>();
    List<Cid> links = known;
    // Without one removal, another removal can take effect that the first removal has voided.
    while (removals.addAll(findRemovals(log.at(links), device))) {
      earlier.removeAll(log.withDescendants(removals));
      links = headsOf(earlier);
    }
    MemberState state = log.at(links);
    MemberState seen = log.at(known);
    Optional<Authorization> own = Authorization.find(state, self, Role.ADMIN);
    if (own.isEmpty()
        || log.at(atStart).role(self).filter(Role::mayInvite).isEmpty()
        || !mayWrite(state, new Entry.RemoveDevice(device, RevocationCutoff.NONE))
        || isRevoked(own.get(), log.withAncestors(atStart), earlier)
        || !(removals.stream().allMatch(one -> isWeakerThan(own.get(), one))
            || hasUnrevokedInvite(state, seen, device))) {
      return Optional.empty();
    }
    return Optional.of(
        new Removal(links, withAddedDevices(device, state, seen, removals, earlier)));
  }

  /**
   * Adds the removals by other devices to some heads. A replacement that has removed the device
   * then stays, although the admin had missed its join.
   */
  private List<Cid> withLaterRemovals(PublicKey device, List<Cid> atStart) {
    Set<EntryNode> known = log.withAncestors(atStart);
    List<Cid> all = new ArrayList<>(atStart);
    for (EntryNode node : log.entriesFrom(0)) {
      if (!known.contains(node)
          && removes(node, device)
          && !node.authorization().orElseThrow().isSelfRevocation(node.entry())) {
        all.add(node.cid());
      }
    }
    Set<EntryNode> extended = log.withAncestors(all);
    MemberState start = log.at(atStart);
    // A thief's device could otherwise pass on its changes together with such a removal.
    boolean hasOtherChange =
        extended.stream()
            .filter(node -> !known.contains(node) && !removes(node, device))
            .filter(
                node ->
                    node.entry() instanceof Entry.RemoveDevice
                        || node.entry() instanceof Entry.AssignRole
                        || node.entry() instanceof Entry.Invite)
            .map(node -> node.authorization().orElseThrow().device())
            .anyMatch(author -> author.equals(device) || start.role(author).isEmpty());
    return all.size() == atStart.size() || hasOtherChange ? atStart : headsOf(extended);
  }

  private static boolean removes(EntryNode node, PublicKey device) {
    return node.entry() instanceof Entry.RemoveDevice removal && removal.device().equals(device);
  }

  /** Returns the entries because of which a device is not active. */
  private static Set<EntryNode> findRemovals(MemberState state, PublicKey device) {
    Set<EntryNode> found = new HashSet<>();
    DeviceRecord row = state.devices().get(device);
    for (EntryNode node : row == null ? Set.<EntryNode>of() : row.removals()) {
      if (node.entry() instanceof Entry.Join join) {
        found.addAll(Objects.requireNonNull(state.invites().get(join.invite())).removals());
      } else {
        found.add(node);
      }
    }
    return found;
  }

  private boolean mayWrite(MemberState state, Entry entry) {
    AuthorId author = Objects.requireNonNull(state.devices().get(self)).authors().get(0);
    return new EntryValidator(log.database(), state, author).validate(entry).isEmpty();
  }

  /** Returns true if this device has lost an authorization since, and has got its role again. */
  private static boolean isRevoked(Authorization own, Set<EntryNode> all, Set<EntryNode> earlier) {
    return all.stream()
        .filter(node -> !earlier.contains(node) && own.isRevokedBy(node.entry()))
        .anyMatch(
            node ->
                node.authorization()
                    .filter(by -> by.isSeniorTo(own) || by.isSelfRevocation(node.entry()))
                    .isPresent());
  }

  private static boolean isWeakerThan(Authorization admin, EntryNode removal) {
    return CutoffMarker.isVoluntary(removal.entry())
        || removal
            .authorization()
            .filter(by -> admin.isSeniorTo(by) || by.isSelfRevocation(removal.entry()))
            .isPresent();
  }

  /** Earlier releases have removed a device without revoking its invites explicitly. */
  private boolean hasUnrevokedInvite(MemberState state, MemberState seen, PublicKey device) {
    return RevocationEntries.findUnusedInvites(state, device, state.role(self).orElseThrow())
        .stream()
        .map(id -> Objects.requireNonNull(seen.invites().get(id)))
        .anyMatch(
            invite ->
                invite.removals().stream()
                    .noneMatch(one -> one.entry() instanceof Entry.RevokeInvite));
  }

  private List<PublicKey> withAddedDevices(
      PublicKey device,
      MemberState state,
      MemberState seen,
      Set<EntryNode> removals,
      Set<EntryNode> earlier) {
    List<PublicKey> found = new ArrayList<>(List.of(device));
    List<DeviceRecord> candidates = new ArrayList<>();
    state
        .index()
        .activeDevices()
        .forEach(
            row -> {
              Set<EntryNode> ends =
                  Objects.requireNonNull(seen.devices().get(row.key())).removals();
              if (!ends.isEmpty()
                  && ends.stream().allMatch(one -> removals.contains(one) || earlier.contains(one))
                  && mayWrite(state, new Entry.RemoveDevice(row.key(), RevocationCutoff.NONE))) {
                candidates.add(row);
              }
            });
    for (int i = 0; i < found.size(); i++) {
      DeviceRecord inviter = Objects.requireNonNull(state.devices().get(found.get(i)));
      for (DeviceRecord row : candidates) {
        if (!found.contains(row.key())
            && row.effectiveChange()
                .invite()
                .filter(invite -> inviter.authors().contains(invite.author()))
                .isPresent()) {
          found.add(row.key());
        }
      }
    }
    return found;
  }

  /**
   * Returns the links of an admin's role assignment for another account, or empty for the heads.
   * After the entries that have arrived since the start of the call, the assignment could be
   * invalid, could replace a stricter assignment, or could keep a guest whose invite it cancels.
   */
  public Optional<List<Cid>> forAssignment(Cid account, Optional<Role> role, List<Cid> atStart) {
    MemberState before = log.at(atStart);
    MemberState now = log.now();
    Accounts accounts = new Accounts(before);
    Optional<Authorization> own = Authorization.find(before, self, Role.ADMIN);
    if (own.isEmpty() || accounts.idOf(own.get().member()).equals(account)) {
      return Optional.empty();
    }
    List<Cid> affected = accounts.membersOf(account).stream().map(Member::id).toList();
    if (!own.equals(Authorization.find(now, self, Role.ADMIN))
        || affected.stream()
            .anyMatch(id -> !assignments(before, id).equals(assignments(now, id)))) {
      return Optional.of(atStart);
    }
    Set<EntryNode> guests = new HashSet<>(log.entriesFrom(0));
    guests.removeAll(log.withAncestors(atStart));
    guests.removeIf(
        node -> role.filter(Role::mayInvite).isPresent() || !isWaitingGuest(node, affected, now));
    return guests.isEmpty() ? Optional.empty() : Optional.of(headsWithout(guests));
  }

  /** Returns true for the join of some members' guest that no device but this one has admitted. */
  private boolean isWaitingGuest(EntryNode node, List<Cid> inviters, MemberState state) {
    return node.entry() instanceof Entry.Join join
        && state
            .member(join.invite())
            .flatMap(Member::invitedBy)
            .filter(inviters::contains)
            .isPresent()
        && log.withDescendants(Set.of(node)).stream()
            .map(one -> state.authors().get(one.author()))
            .allMatch(one -> self.equals(one) || join.certificate().device().equals(one));
  }

  private static List<RoleAssignment> assignments(MemberState state, Cid member) {
    return Objects.requireNonNull(state.memberRecords().get(member)).assignments();
  }

  /**
   * Returns the links at which this device recovers as well, so that the device can repeat the
   * removals that may not be final. Returns empty if the log has no such removal.
   */
  public Optional<List<Cid>> forRecovery() {
    MemberState now = log.now();
    DeviceRecord own = now.devices().get(self);
    if (now.recovery().isEmpty() || (own != null && !own.isActive())) {
      return Optional.empty();
    }
    Recovery recovery = now.recovery().orElseThrow();
    Optional<Cid> member = recovery.memberFor(now, self);
    Set<EntryNode> removals = new HashSet<>();
    now.devices()
        .forEach(
            row -> {
              boolean isAdmin =
                  Objects.requireNonNull(now.memberRecords().get(row.member()))
                      .role()
                      .filter(Role::mayInvite)
                      .isPresent();
              Set<EntryNode> ends = findRemovals(now, row.key());
              if (isAdmin || ends.stream().allMatch(one -> CutoffMarker.isVoluntary(one.entry()))) {
                ends.stream()
                    .filter(one -> !(one.entry() instanceof Entry.InviteDevice))
                    .forEach(removals::add);
              }
            });
    // A recovery voids the concurrent entries against its device and its member.
    Cid protectedMember = member.orElse(recovery.key().member());
    removals.removeAll(
        log.withAncestors(
            log.entriesFrom(0).stream()
                .filter(one -> RecoveryPrecedence.removes(one.entry(), self, protectedMember))
                .map(EntryNode::cid)
                .toList()));
    List<Cid> links = headsWithout(removals);
    MemberState state = log.at(links);
    DeviceRecord former = state.devices().get(self);
    boolean isUseful =
        !removals.isEmpty()
            && Recovery.rankOf(state, self) == 0
            && (former == null || former.isActive())
            && (own == null || member.isPresent())
            && recovery.memberFor(state, self).equals(member);
    return isUseful ? Optional.of(links) : Optional.empty();
  }

  private List<Cid> headsWithout(Set<EntryNode> entries) {
    Set<EntryNode> earlier = new HashSet<>(log.entriesFrom(0));
    earlier.removeAll(log.withDescendants(entries));
    return headsOf(earlier);
  }

  /** Returns the highest heads of a set that contains all ancestors of its entries. */
  private static List<Cid> headsOf(Set<EntryNode> entries) {
    TreeSet<EntryNode> heads = new TreeSet<>(Comparator.reverseOrder());
    heads.addAll(entries);
    entries.forEach(node -> node.links().forEach(heads::remove));
    return heads.stream().limit(Block.LINKS_MAX).map(EntryNode::cid).sorted().toList();
  }
}
