package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the links of the first of two <i>recover</i> entries (docs/spec/accounts.md#recovery).
 */
public final class RecoveryBranch {
  private RecoveryBranch() {}

  /**
   * Returns the links at which a device recovers as well, so that the device can repeat the
   * removals that may not be final. Returns empty if the log has no such removal.
   */
  public static Optional<List<Cid>> find(MemberLog log, PublicKey self) {
    MemberState now = log.now();
    DeviceRecord own = now.devices().get(self);
    if (now.recovery().isEmpty() || (own != null && !own.isActive())) {
      return Optional.empty();
    }
    Recovery recovery = now.recovery().orElseThrow();
    Optional<Cid> member = recovery.memberFor(now, self);
    List<PublicKey> devices = findRemovedDevices(log);
    // A recovery voids the concurrent entries against its device and its member.
    Cid protectedMember = member.orElse(recovery.key().member());
    Set<EntryNode> kept =
        log.withAncestors(
            log.entriesFrom(0).stream()
                .filter(one -> RecoveryPrecedence.removes(one.entry(), self, protectedMember))
                .map(EntryNode::cid)
                .toList());
    Set<EntryNode> removals = new HashSet<>();
    Set<EntryNode> earlier = new HashSet<>(log.entriesFrom(0));
    List<Cid> links = LogBranches.headsOf(earlier);
    // Without one removal, another removal can take effect that the first removal has voided.
    while (removals.addAll(findEntriesToPrecede(log, log.at(links), devices, kept))) {
      earlier.removeAll(log.withDescendants(removals));
      links = LogBranches.headsOf(earlier);
    }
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

  /** Returns the devices whose removals may not be final. */
  private static List<PublicKey> findRemovedDevices(MemberLog log) {
    List<PublicKey> found = new ArrayList<>();
    log.now()
        .devices()
        .forEach(
            row -> {
              Set<EntryNode> ends = findEntriesToRepeat(log, log.now(), row.key());
              if (!ends.isEmpty()
                  && (isOrWasAdmin(log, row, ends)
                      || ends.stream().allMatch(one -> CutoffMarker.isVoluntary(one.entry())))) {
                found.add(row.key());
              }
            });
    return found;
  }

  private static List<EntryNode> findEntriesToPrecede(
      MemberLog log, MemberState state, List<PublicKey> devices, Set<EntryNode> kept) {
    return devices.stream()
        .flatMap(device -> findEntriesToRepeat(log, state, device).stream())
        .filter(one -> !(one.entry() instanceof Entry.InviteDevice) && !kept.contains(one))
        .toList();
  }

  /**
   * Returns the removals of a device, and their revocations that leave an invite usable. The
   * invites of an earlier sign-in do not count.
   */
  private static Set<EntryNode> findEntriesToRepeat(
      MemberLog log, MemberState state, PublicKey device) {
    Set<EntryNode> found = LogBranches.findRemovals(state, device);
    if (!found.isEmpty()) {
      JuniorRevocations.findInvites(log, state, device).stream()
          .filter(one -> !new Accounts(state).isRetired(JuniorRevocations.entryOf(one).author()))
          .flatMap(DeviceRecord::revocations)
          .filter(JuniorRevocations::isPartOfRemoval)
          .forEach(found::add);
    }
    return found;
  }

  /** An admin who has left since the removal of a device was still senior with that device. */
  private static boolean isOrWasAdmin(MemberLog log, DeviceRecord device, Set<EntryNode> removals) {
    return Stream.concat(
            Stream.of(log.now()), removals.stream().map(one -> log.at(List.of(one.cid()))))
        .flatMap(state -> Optional.ofNullable(state.memberRecords().get(device.member())).stream())
        .anyMatch(member -> member.role().filter(Role::mayInvite).isPresent());
  }
}
