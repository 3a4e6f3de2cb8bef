package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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

  /**
   * If present, the instance examines what can void this addition of a recovery key. Entries with a
   * rank do not count then, and the addition itself wins against the entries of its juniors.
   */
  private final Optional<EntryNode> addition;

  private final Map<EntryNode, Set<EntryNode>> descendants = new HashMap<>();

  /** Examines the current state of a log for the device that has made a call. */
  public Finality(MemberLog log, PublicKey caller) {
    this(log, caller, Optional.empty());
  }

  private Finality(MemberLog log, PublicKey caller, Optional<EntryNode> addition) {
    this.addition = addition;
    this.log = log;
    this.now = log.now();
    this.caller = caller;
  }

  /** Returns the reason why the removal of a device is not final, or empty. */
  public Optional<FinalityLimit> ofDevice(PublicKey device) {
    List<PublicKey> devices = LogBranches.withFormerGuests(device, now);
    if (canVoidRecoveryKey(devices)) {
      return Optional.of(FinalityLimit.LATE_RECOVERY_KEY);
    }
    List<Authorization> open =
        devices.stream().flatMap(one -> findOpenAuthorizations(one, Role.RELAY).stream()).toList();
    if (open.isEmpty()) {
      return devices.stream().anyMatch(this::hasInviteOfSenior)
          ? Optional.of(FinalityLimit.SENIOR_TARGET)
          : Optional.empty();
    }
    Optional<Authorization> own = Authorization.find(now, caller, Role.ADMIN);
    if (open.stream().anyMatch(one -> own.map(one::isSeniorTo).orElse(one.role().mayInvite()))) {
      return Optional.of(FinalityLimit.SENIOR_TARGET);
    }
    boolean isOut = !Objects.requireNonNull(now.devices().get(device)).isActive();
    return Optional.of(isOut && own.isEmpty() ? FinalityLimit.NOT_AN_ADMIN : FinalityLimit.VOIDED);
  }

  /** Returns true if one of some devices can backdate an entry that voids the recovery key. */
  private boolean canVoidRecoveryKey(List<PublicKey> devices) {
    Optional<EntryNode> origin =
        now.recovery().map(Recovery::origin).filter(EntryNode::isUnsignedAddition);
    Finality withoutRanks = new Finality(log, caller, origin);
    return origin.isPresent()
        && devices.stream()
            .anyMatch(
                one ->
                    !withoutRanks.findOpenAuthorizations(one, Role.OWNER).isEmpty()
                        || withoutRanks.hasInviteOfSenior(one));
  }

  private boolean counts(EntryNode decision) {
    return addition.isEmpty() || RecoveryPrecedence.rankOf(decision) == 0;
  }

  /**
   * Returns true if a device has an unused invite whose user would be senior to everybody who has
   * closed the invite. Such a user can have each role that its member had while the invite was
   * open.
   */
  private boolean hasInviteOfSenior(PublicKey device) {
    DeviceRecord row = Objects.requireNonNull(now.devices().get(device));
    List<DeviceRecord> invites = new ArrayList<>();
    now.invites().forEach(invites::add);
    return invites.stream()
        .filter(invite -> row.knowsSecretOf(invite) && !invite.isSpent() && !isVoid(invite))
        .filter(invite -> invite.expiresMillis().orElse(1) > 0) // Extensions have no secret.
        .anyMatch(invite -> closingEntries(invite, row).noneMatch(one -> voidsUsers(one, invite)));
  }

  private Stream<EntryNode> closingEntries(DeviceRecord invite, DeviceRecord holder) {
    return Stream.of(
            addition.stream(),
            invite.removals().stream(),
            decisionsAbout(Revocations.subjectOf(holder.key())),
            decisionsAbout(invite.member().digest())
                .filter(one -> one.entry() instanceof Entry.AssignRole to && to.role().isEmpty()))
        .flatMap(entries -> entries)
        .filter(this::counts);
  }

  private boolean voidsUsers(EntryNode closing, DeviceRecord invite) {
    Authorization author = closing.authorization().orElseThrow();
    return descendantsOf(invite.effectiveChange().invite().orElseThrow()).stream()
        .filter(node -> !descendantsOf(closing).contains(node))
        .allMatch(node -> author.isSeniorToUsersOf(log.at(List.of(node.cid())), invite));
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
    if (remaining < Role.OWNER.ordinal()
        && canVoidRecoveryKey(
            accounts.devicesOf(account).stream().map(one -> one.key()).toList())) {
      return Optional.of(FinalityLimit.LATE_RECOVERY_KEY);
    }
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
        || addition
            .filter(
                one ->
                    descendantsOf(one).contains(node)
                        || one.authorization().orElseThrow().isSeniorTo(authorization))
            .isPresent()
        || invite.stream()
            .flatMap(one -> one.removals().stream())
            .anyMatch(
                entry ->
                    entry.isFinalRemoval()
                        && counts(entry)
                        && entry.authorization().orElseThrow().isSeniorTo(authorization)
                        && !descendantsOf(authorization.deviceSince()).contains(entry))
        || Stream.of(
                decisionsAbout(Revocations.subjectOf(authorization.device())),
                decisionsAbout(authorization.member().digest()),
                invite.stream().flatMap(DeviceRecord::revocations))
            .flatMap(entries -> entries)
            .sorted(Comparator.reverseOrder()) // The latest entry usually covers all states.
            .anyMatch(
                entry ->
                    authorization.isRevokedBy(entry.entry())
                        && counts(entry)
                        && entry.authorization().orElseThrow().isSeniorTo(authorization)
                        && !descendantsOf(entry).contains(node));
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
