package dev.pleach.dag.member.internal;

import dev.pleach.dag.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the invites that stay usable although they are revoked. The revocation of an invite voids
 * the entries of a device that uses the invite concurrently only if the author of the revocation is
 * senior to that device (docs/spec/members.md#final-removals).
 */
final class JuniorRevocations {
  private JuniorRevocations() {}

  /**
   * Returns the invites that a device has created, and that only authors who are junior to a
   * possible user have revoked. The invites are in log order.
   */
  static List<DeviceRecord> findInvites(MemberLog log, MemberState state, PublicKey device) {
    DeviceRecord row = Objects.requireNonNull(state.devices().get(device));
    List<DeviceRecord> found = new ArrayList<>();
    state
        .invites()
        .forEach(
            invite -> {
              if (row.authors().contains(entryOf(invite).author())
                  && invite.revocations().findAny().isPresent()
                  && invite
                      .revocations()
                      .map(one -> one.authorization().orElseThrow())
                      // A device is senior to the users of its own invites, so that case is quick.
                      .noneMatch(by -> by.device().equals(device) || voidsUsers(log, by, invite))) {
                found.add(invite);
              }
            });
    found.sort((one, other) -> entryOf(one).compareTo(entryOf(other)));
    return found;
  }

  /**
   * Returns true if an authorization is senior to each device that could use an invite. Such a
   * device can have each role that its member had while the invite was open.
   */
  static boolean voidsUsers(MemberLog log, Authorization authorization, DeviceRecord invite) {
    Set<EntryNode> whileOpen = log.withDescendants(Set.of(entryOf(invite)));
    whileOpen.removeAll(log.withDescendants(invite.removals()));
    return whileOpen.stream()
        .allMatch(node -> authorization.isSeniorToUsersOf(log.at(List.of(node.cid())), invite));
  }

  /** Returns the devices that have joined with an invite, and have not signed in again since. */
  static List<PublicKey> usersOf(MemberState state, DeviceRecord invite) {
    return invite.usedBy().stream()
        .filter(
            key ->
                Optional.ofNullable(state.devices().get(key))
                    .flatMap(row -> row.effectiveChange().invite())
                    .equals(Optional.of(entryOf(invite))))
        .toList();
  }

  /** Returns true if a revocation belongs to the removal of the device that created the invite. */
  static boolean isPartOfRemoval(EntryNode revocation) {
    return ((Entry.RevokeInvite) revocation.entry()).cutoff().has(CutoffMarker.REVOKES_USERS);
  }

  /** Returns true if an admin has revoked an invite without removing the device that created it. */
  static boolean isCancelled(DeviceRecord invite) {
    return !invite.revocations().allMatch(JuniorRevocations::isPartOfRemoval);
  }

  static EntryNode entryOf(DeviceRecord invite) {
    return invite.effectiveChange().invite().orElseThrow();
  }
}
