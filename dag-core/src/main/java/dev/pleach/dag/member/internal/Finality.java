package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether a removal or a demotion is final (docs/spec/members.md#final-removals). A device
 * can continue the log from every state in which the device had a role. A decision is final if an
 * admin's entry voids the entries that the device could write in any of these states. Not
 * thread-safe.
 */
public final class Finality {
  private final MemberLog log;
  private final MemberState now;
  private final PublicKey caller;
  private final Map<EntryNode, Set<EntryNode>> descendants = new HashMap<>();

  /** Examines the current state of a log for the device that has made a call. */
  public Finality(MemberLog log, PublicKey caller) {
    this.log = log;
    this.now = log.now();
    this.caller = caller;
  }

  /** Returns the reason why the removal of a device is not final, or empty. */
  public Optional<FinalityLimit> ofDevice(PublicKey device) {
    return ofDeviceAndUsers(device, new HashSet<>(Set.of(device)));
  }

  /** A device that is out because of a junior admin's revocation can still write, too. */
  private Optional<FinalityLimit> ofDeviceAndUsers(PublicKey device, Set<PublicKey> examined) {
    Optional<FinalityLimit> limit = ofSingleDevice(device);
    for (DeviceRecord invite : JuniorRevocations.findInvites(log, now, device)) {
      for (PublicKey user : JuniorRevocations.usersOf(now, invite)) {
        if (limit.isEmpty() && examined.add(user)) {
          limit =
              ofDeviceAndUsers(user, examined)
                  .map(one -> one == FinalityLimit.LATER_CALLER ? limitOf(invite) : one);
        }
      }
    }
    return limit;
  }

  /** Returns the limit of a caller that has not repeated the entries that have closed an invite. */
  private static FinalityLimit limitOf(DeviceRecord invite) {
    if (!invite.joins().isEmpty()) {
      return FinalityLimit.USED_CANCELLED_INVITE;
    }
    return JuniorRevocations.isCancelled(invite)
        ? FinalityLimit.CANCELLED_INVITE
        : FinalityLimit.LATER_CALLER;
  }

  private Optional<FinalityLimit> ofSingleDevice(PublicKey device) {
    DeviceRecord row = Objects.requireNonNull(now.devices().get(device));
    List<Authorization> open = findOpenAuthorizations(device, Role.RELAY);
    List<DeviceRecord> invites = findUsableInvites(row);
    if (open.isEmpty() && invites.isEmpty()) {
      return Optional.empty();
    }
    Optional<Authorization> own = Authorization.find(now, caller, Role.ADMIN);
    if (own.isEmpty()) {
      boolean wasSenior = open.stream().anyMatch(one -> one.role().mayInvite());
      return Optional.of(wasSenior ? FinalityLimit.SENIOR_TARGET : FinalityLimit.NOT_AN_ADMIN);
    }
    if (open.stream().anyMatch(one -> one.isSeniorTo(own.get()))) {
      return Optional.of(FinalityLimit.SENIOR_TARGET);
    }
    Optional<DeviceRecord> unused =
        invites.stream().filter(invite -> invite.joins().isEmpty()).findFirst();
    if (open.isEmpty() && unused.isEmpty()) {
      return Optional.of(FinalityLimit.RESTORED_BACKUP);
    }
    if (row.isActive()) {
      return Optional.of(FinalityLimit.VOIDED);
    }
    return open.isEmpty() ? unused.map(Finality::limitOf) : Optional.of(FinalityLimit.LATER_CALLER);
  }

  /** Returns the reason why the assignment of a role to an account is not final, or empty. */
  public Optional<FinalityLimit> ofAccount(Cid account, Optional<Role> role) {
    int remaining = role.map(Role::ordinal).orElse(-1);
    if (now.member(account).flatMap(Member::role).map(Role::ordinal).orElse(-1) > remaining) {
      return Optional.of(FinalityLimit.VOIDED);
    }
    // Only an admin's or an owner's entry can void the assignment.
    Role lost = remaining < Role.ADMIN.ordinal() ? Role.ADMIN : Role.OWNER;
    Accounts accounts = new Accounts(now);
    return accounts.devicesOf(account).stream()
        .flatMap(device -> findOpenAuthorizations(device.key(), lost).stream())
        .filter(one -> accounts.idOf(one.member()).equals(account))
        .findAny()
        .map(_ -> FinalityLimit.SENIOR_TARGET);
  }

  /**
   * Returns the authorizations with which a device could still write an effective entry that needs
   * a role.
   */
  private List<Authorization> findOpenAuthorizations(PublicKey device, Role required) {
    List<Authorization> open = new ArrayList<>();
    for (EntryNode node : log.entriesFrom(0)) {
      Authorization.find(log.at(List.of(node.cid())), device, required)
          .filter(one -> !open.contains(one) && !isVoidAfter(node, one))
          .ifPresent(open::add);
    }
    return open;
  }

  /** Returns true if the entries that use an authorization directly after an entry are void. */
  private boolean isVoidAfter(EntryNode node, Authorization authorization) {
    Optional<DeviceRecord> invite = authorization.invite().map(one -> invite(one.cid()));
    return invite.filter(this::isVoid).isPresent()
        || Stream.of(
                decisionsAbout(Revocations.subjectOf(authorization.device())),
                decisionsAbout(authorization.member().digest()),
                invite.stream().flatMap(DeviceRecord::revocations))
            .flatMap(entries -> entries)
            .sorted(Comparator.reverseOrder()) // The latest entry usually covers all states.
            .anyMatch(
                entry ->
                    authorization.isRevokedBy(entry.entry())
                        && entry.authorization().orElseThrow().isSeniorTo(authorization)
                        && !descendantsOf(entry).contains(node));
  }

  /**
   * Returns the invites with which a removed device could still add a device that writes effective
   * entries. A removal alone deactivates such a device, but does not void its entries. Neither does
   * the revocation of the invite by a junior admin.
   */
  private List<DeviceRecord> findUsableInvites(DeviceRecord device) {
    Set<EntryNode> removals = device.removals();
    List<EntryNode> revokedByJuniors =
        JuniorRevocations.findInvites(log, now, device.key()).stream()
            .map(JuniorRevocations::entryOf)
            .toList();
    List<DeviceRecord> found = new ArrayList<>();
    now.invites()
        .forEach(
            invite -> {
              if (device.knowsSecretOf(invite)
                  && !invite.isSpent()
                  && !isVoid(invite)
                  && (isOnlyDeactivated(invite, removals)
                      || revokedByJuniors.contains(JuniorRevocations.entryOf(invite)))
                  && !isVoidedByOtherEntry(invite, device)) {
                found.add(invite);
              }
            });
    return found;
  }

  private static boolean isOnlyDeactivated(DeviceRecord invite, Set<EntryNode> deviceRemovals) {
    return invite.revocations().findAny().isEmpty()
        && !Collections.disjoint(invite.removals(), deviceRemovals);
  }

  /**
   * Returns true if a recovered device has removed an owner's device, or if an admin has removed
   * the member of an invite after the device. Both entries void the entries of added devices.
   */
  private boolean isVoidedByOtherEntry(DeviceRecord invite, DeviceRecord device) {
    boolean isOutranked =
        invite.effectiveChange().invite().flatMap(EntryNode::authorization).stream()
                .anyMatch(one -> one.role() == Role.OWNER || invite.isUsedBy(device.key()))
            && device.removals().stream().anyMatch(one -> RecoveryPrecedence.rankOf(one) > 0);
    return isOutranked
        || decisionsAbout(invite.member().digest())
            .filter(one -> one.entry() instanceof Entry.AssignRole to && to.role().isEmpty())
            .anyMatch(
                one ->
                    invite.removals().stream()
                        .filter(removal -> !CutoffMarker.isVoluntary(removal.entry()))
                        .anyMatch(removal -> descendantsOf(removal).contains(one)));
  }

  private boolean isVoid(DeviceRecord invite) {
    return invite.removals().contains(invite.effectiveChange().invite().orElseThrow())
        || Objects.requireNonNull(now.memberRecords().get(invite.member())).assignments().isEmpty();
  }

  private Stream<EntryNode> decisionsAbout(Digest subject) {
    return now.adminRecords().about(subject).decisions().stream()
        .filter(one -> !one.isVoluntary())
        .map(Decision::node);
  }

  private DeviceRecord invite(Cid id) {
    return Objects.requireNonNull(now.invites().get(id));
  }

  private Set<EntryNode> descendantsOf(EntryNode entry) {
    return descendants.computeIfAbsent(entry, _ -> log.withDescendants(Set.of(entry)));
  }
}
