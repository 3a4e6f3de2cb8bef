package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Chooses the links of the decisions that a sync has preceded
 * (docs/spec/members.md#final-removals). A revocation voids only concurrent entries, so a decision
 * links to the heads from the start of the call. Not thread-safe.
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
   * @param devices the device and its {@linkplain #withFormerGuests former guests}, except those
   *     that a senior admin has removed finally
   */
  public record Removal(List<Cid> links, List<PublicKey> devices) {}

  /**
   * Returns the place at which this device removes a device as an admin. Returns empty if this
   * device is no admin there, or if another removal would add nothing.
   *
   * @param atStart the heads at the start of the call; the removal is concurrent with later entries
   */
  public Optional<Removal> forRemoval(PublicKey device, List<Cid> atStart) {
    List<Cid> links = withReplacement(device, atStart);
    MemberState state = log.at(links);
    return Authorization.find(state, self, Role.ADMIN)
        .map(
            own ->
                withFormerGuests(device, state).stream()
                    .filter(one -> !isRemovedFinally(one, state, own) && mayRemove(state, one))
                    .toList())
        .filter(devices -> !devices.isEmpty())
        .map(devices -> new Removal(links, devices));
  }

  private static boolean isRemovedFinally(PublicKey device, MemberState state, Authorization own) {
    return Objects.requireNonNull(state.devices().get(device)).removals().stream()
        .filter(one -> one.isFinalRemoval() && removes(one, device))
        .anyMatch(one -> !own.isSeniorTo(one.authorization().orElseThrow()));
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

  private boolean mayRemove(MemberState state, PublicKey device) {
    AuthorId author = Objects.requireNonNull(state.devices().get(self)).authors().get(0);
    Entry entry = new Entry.RemoveDevice(device, RevocationCutoff.NONE.with(CutoffMarker.FINAL));
    return new EntryValidator(log.database(), state, author).validate(entry).isEmpty();
  }

  /** Returns a device, and the devices that it has invited and that are out with their invite. */
  static List<PublicKey> withFormerGuests(PublicKey device, MemberState state) {
    List<DeviceRecord> candidates = new ArrayList<>();
    state.devices().forEach(candidates::add);
    candidates.removeIf(
        row -> row.isActive() || row.removals().stream().anyMatch(one -> removes(one, row.key())));
    candidates.sort(Comparator.comparing(row -> row.key().hex()));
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
  private static List<Cid> headsOf(Set<EntryNode> entries) {
    TreeSet<EntryNode> heads = new TreeSet<>(Comparator.reverseOrder());
    heads.addAll(entries);
    entries.forEach(node -> node.links().forEach(heads::remove));
    return heads.stream().limit(Block.LINKS_MAX).map(EntryNode::cid).sorted().toList();
  }
}
