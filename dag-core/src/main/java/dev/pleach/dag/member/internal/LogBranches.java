package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Chooses the links of the decisions that must not continue the log at its heads
 * (docs/spec/members.md#final-removals). A revocation voids only concurrent entries, and a removed
 * device cannot be removed again at the heads. Such an entry therefore starts a branch at an
 * earlier state. Not thread-safe.
 */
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
   * @param atStart the heads at the start of the call; the removal is concurrent with later entries
   */
  public Optional<Removal> forRemoval(PublicKey device, List<Cid> atStart) {
    List<Cid> known = withReplacement(device, atStart);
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

  /** The place at which an invite is revoked again. */
  public record Revocation(List<Cid> links, Cid invite) {}

  /**
   * Returns the places at which this device revokes the unused invites of a device again, because
   * their revocations leave the invites usable. Each invite needs its own branch, because a removal
   * before an old revocation would void the later entries of the device.
   *
   * @param atStart the heads at the start of the call; a later join does not count as a use
   */
  public List<Revocation> forRevocations(PublicKey device, List<Cid> atStart) {
    if (log.now().role(self).filter(Role::mayInvite).isEmpty()) {
      return List.of();
    }
    Set<EntryNode> known = log.withAncestors(atStart);
    return JuniorRevocations.findInvites(log, log.now(), device).stream()
        .filter(invite -> Collections.disjoint(invite.joins(), known))
        .flatMap(invite -> findPlaceOfRevocation(invite).stream())
        .toList();
  }

  /**
   * Returns the devices that the removal of a device must remove too. These devices have used its
   * invites, and are out only because a junior admin has removed the device. The user of a
   * cancelled invite is omitted, because its removal could void the joins of honest members.
   */
  public List<PublicKey> findUsersOfRevokedInvites(PublicKey device) {
    return JuniorRevocations.findInvites(log, log.now(), device).stream()
        .filter(invite -> !JuniorRevocations.isCancelled(invite))
        .flatMap(invite -> JuniorRevocations.usersOf(log.now(), invite).stream())
        .toList();
  }

  /**
   * Returns the place at which this device removes the user of a revoked invite. Returns empty if
   * that removal would void the join of a device that had a role at the start of the call.
   */
  public Optional<Removal> forRemovalOfUser(PublicKey user, List<Cid> atStart) {
    MemberState start = log.at(atStart);
    return forRemoval(user, atStart)
        .filter(
            place ->
                findAddedAfter(user, place.links()).stream()
                    .allMatch(added -> start.role(added).isEmpty()));
  }

  private Optional<Revocation> findPlaceOfRevocation(DeviceRecord invite) {
    Cid id = JuniorRevocations.entryOf(invite).cid();
    Set<EntryNode> all = log.withAncestors(log.heads());
    Set<EntryNode> earlier = new HashSet<>(all);
    earlier.removeAll(log.withDescendants(invite.removals()));
    earlier.removeAll(log.withDescendants(Set.copyOf(invite.joins())));
    List<Cid> links = headsOf(earlier);
    MemberState state = log.at(links);
    return Authorization.find(state, self, Role.ADMIN)
        .filter(own -> JuniorRevocations.voidsUsers(log, own, invite))
        .filter(own -> !isRevoked(own, all, earlier))
        .filter(_ -> mayWrite(state, new Entry.RevokeInvite(id, RevocationCutoff.NONE)))
        .map(_ -> new Revocation(links, id));
  }

  /**
   * Adds the join of a replacement that has removed the device to some heads. The replacement then
   * stays, although the admin had missed its join.
   */
  private List<Cid> withReplacement(PublicKey device, List<Cid> atStart) {
    Set<EntryNode> known = log.withAncestors(atStart);
    MemberState start = log.at(atStart);
    List<Cid> joins = new ArrayList<>();
    for (EntryNode node : log.entriesFrom(0)) {
      if (known.contains(node) || node.authorization().isEmpty()) {
        continue;
      }
      Authorization by = node.authorization().orElseThrow();
      boolean isNew = !by.device().equals(device) && start.role(by.device()).isEmpty();
      if (isNew && removes(node, device)) {
        joins.add(by.deviceSince().cid());
      } else if (isNew
          && !(node.entry() instanceof Entry.InviteDevice)
          && !(node.entry() instanceof Entry.RevokeInvite)) {
        return atStart; // A thief's device could otherwise pass on its other changes.
      }
    }
    return joins.isEmpty()
        ? atStart
        : headsOf(log.withAncestors(Stream.concat(atStart.stream(), joins.stream()).toList()));
  }

  /**
   * Returns the devices that have a role now because a device has invited them after some links,
   * directly or through each other.
   */
  public List<PublicKey> findAddedAfter(PublicKey device, List<Cid> links) {
    MemberState before = log.at(links);
    MemberState now = log.now();
    List<DeviceRecord> added = new ArrayList<>();
    now.index()
        .activeDevices()
        .forEach(
            row -> {
              if (now.role(row.key()).isPresent() && before.role(row.key()).isEmpty()) {
                added.add(row);
              }
            });
    List<PublicKey> found = withInvitedDevices(device, added, now);
    return found.subList(1, found.size());
  }

  private static boolean removes(EntryNode node, PublicKey device) {
    return node.entry() instanceof Entry.RemoveDevice removal && removal.device().equals(device);
  }

  /** Returns the entries because of which a device is not active. */
  static Set<EntryNode> findRemovals(MemberState state, PublicKey device) {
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
        .anyMatch(invite -> invite.revocations().findAny().isEmpty());
  }

  private List<PublicKey> withAddedDevices(
      PublicKey device,
      MemberState state,
      MemberState seen,
      Set<EntryNode> removals,
      Set<EntryNode> earlier) {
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
    return withInvitedDevices(device, candidates, state);
  }

  /** Returns a device, followed by the candidates that the device or these candidates invited. */
  private static List<PublicKey> withInvitedDevices(
      PublicKey device, List<DeviceRecord> candidates, MemberState state) {
    List<PublicKey> found = new ArrayList<>(List.of(device));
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
   * Returns true if an admin's role assignment for another account must be concurrent with the
   * entries that have arrived since the start of the call. At the heads, the assignment could be
   * invalid, or could replace a stricter assignment.
   */
  public boolean isOvertaken(Cid account, List<Cid> atStart) {
    MemberState before = log.at(atStart);
    MemberState now = log.now();
    Accounts accounts = new Accounts(before);
    Optional<Authorization> own = Authorization.find(before, self, Role.ADMIN);
    return own.isPresent()
        && !accounts.idOf(own.get().member()).equals(account)
        && (!own.equals(Authorization.find(now, self, Role.ADMIN))
            || accounts.membersOf(account).stream()
                .anyMatch(
                    one -> !assignments(before, one.id()).equals(assignments(now, one.id()))));
  }

  private static List<RoleAssignment> assignments(MemberState state, Cid member) {
    return Objects.requireNonNull(state.memberRecords().get(member)).assignments();
  }

  /** Returns the highest heads of a set that contains all ancestors of its entries. */
  static List<Cid> headsOf(Set<EntryNode> entries) {
    TreeSet<EntryNode> heads = new TreeSet<>(Comparator.reverseOrder());
    heads.addAll(entries);
    entries.forEach(node -> node.links().forEach(heads::remove));
    return heads.stream().limit(Block.LINKS_MAX).map(EntryNode::cid).sorted().toList();
  }
}
