package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Groups the members of a state into accounts. An account consists of a primary member, and of one
 * linked member for each device that an admin has added. Immutable.
 */
public final class Accounts {
  private final MemberState state;

  /** Creates the view of a state. */
  public Accounts(MemberState state) {
    this.state = state;
  }

  /** Returns the id of the primary member of a member's account. */
  public Cid idOf(Cid member) {
    MemberRecord record = state.memberRecords().get(member);
    return record == null ? member : record.origin().account().orElse(member);
  }

  /** Returns the account of a device, even if the device was removed. */
  public Optional<Cid> idOf(PublicKey device) {
    return Optional.ofNullable(state.devices().get(device)).map(row -> idOf(row.member()));
  }

  /** Returns the account to which an invite adds a device, or empty for an unknown invite. */
  public Optional<Cid> idOfInvite(byte[] secret) {
    return invites(secret).findFirst().map(row -> idOf(row.member()));
  }

  /** Returns the device of an author key, even if the key is retired. */
  public Optional<PublicKey> deviceOf(AuthorId author) {
    return Optional.ofNullable(state.authors().get(author));
  }

  /**
   * Returns the primary member, followed by the linked members with an active device or an open
   * invite. Linked owners are always included, so that a final removal also covers their former
   * devices. So are linked members with a decision, so that a grant restores their writes.
   */
  public List<Member> membersOf(Cid account) {
    return state.members().stream()
        .filter(
            one ->
                one.id().equals(account)
                    || (idOf(one.id()).equals(account)
                        && (isInUse(one)
                            || one.role().equals(Optional.of(Role.OWNER))
                            || !state
                                .adminRecords()
                                .about(one.id().digest())
                                .decisions()
                                .isEmpty())))
        .toList();
  }

  /** Returns the current and former devices of a member, including those of its linked members. */
  public List<Device> devicesOf(Cid member) {
    return state.members().stream()
        .filter(one -> one.id().equals(member) || idOf(one.id()).equals(member))
        .flatMap(one -> one.devices().stream())
        .toList();
  }

  /** Returns the entries that have added the members with an active device or an open invite. */
  private SortedSet<EntryNode> originsInUse() {
    SortedSet<EntryNode> origins = new TreeSet<>();
    state.index().activeDevices().forEach(device -> origins.add(record(device.member()).origin()));
    state
        .index()
        .activeInvites()
        .forEach(
            invite -> {
              if (state.isOpen(invite)) {
                origins.add(record(invite.member()).origin());
              }
            });
    return origins;
  }

  private MemberRecord record(Cid member) {
    return Objects.requireNonNull(state.memberRecords().get(member));
  }

  private static boolean isInUse(Member member) {
    return !member.invites().isEmpty() || member.devices().stream().anyMatch(one -> !one.isOut());
  }

  /**
   * Returns one member for each account, with all devices and invites of the account. A linked
   * member whose rights differ is listed separately, so that the list shows the rights of every
   * device.
   */
  public List<Member> list() {
    Map<Cid, Member> found = new LinkedHashMap<>();
    SortedSet<EntryNode> origins = originsInUse();
    state.index().listedMembers().forEach(id -> origins.add(record(id).origin()));
    for (EntryNode origin : origins) {
      Member member = state.member(origin.cid()).orElseThrow();
      Member primary = found.get(idOf(member.id()));
      if (primary != null
          && (!isInUse(member)
              || (member.role().equals(primary.role()) && member.only().equals(primary.only())))) {
        found.put(primary.id(), merge(primary, member));
      } else {
        found.put(member.id(), member);
      }
    }
    return List.copyOf(found.values());
  }

  private static Member merge(Member primary, Member linked) {
    Map<PublicKey, Device> devices = new LinkedHashMap<>();
    Stream.concat(primary.devices().stream(), linked.devices().stream())
        .forEach(
            one ->
                devices.merge(one.key(), one, (first, second) -> first.isOut() ? second : first));
    return new Member(
        primary.id(),
        primary.name(),
        primary.role(),
        primary.only(),
        List.copyOf(devices.values()),
        devices.isEmpty() ? primary.expiresMillis() : OptionalLong.empty(),
        primary.invitedBy(),
        Stream.concat(primary.invites().stream(), linked.invites().stream()).toList());
  }

  /**
   * Returns the linked members that have missed a role assignment of their primary member, and to
   * which a device may assign the rights of the primary member.
   */
  public List<Cid> findExcessRights(PublicKey admin) {
    Optional<Role> role = state.role(admin).filter(Role::mayInvite);
    return role.isEmpty()
        ? List.of()
        : originsInUse().stream()
            .filter(origin -> origin.account().isPresent())
            .map(EntryNode::cid)
            .filter(id -> hasMissedAssignment(record(id), record(idOf(id)), role.get()))
            .filter(id -> Recovery.rankOf(state, id) == 0)
            .filter(id -> role.get().compareTo(record(id).role().orElseThrow()) >= 0)
            .toList();
  }

  private boolean hasMissedAssignment(MemberRecord linked, MemberRecord primary, Role own) {
    return exceeds(linked, primary)
        ? !hasAllOwnerDevices(primary.origin().cid())
        : missedPromotion(linked, primary, own);
  }

  /**
   * The inviter must have been able to grant the role. Otherwise an admin could gain the role of an
   * owner by adding a device to an older copy of the log.
   */
  private static boolean missedPromotion(MemberRecord linked, MemberRecord primary, Role own) {
    Role inviter = linked.origin().authorization().orElseThrow().role();
    return exceeds(primary, linked)
        && linked.assignments().size() == 1
        && linked.assignments().get(0).node().equals(linked.origin())
        && primary
            .role()
            .filter(role -> role.compareTo(own) <= 0 && role.compareTo(inviter) <= 0)
            .isPresent();
  }

  /** Returns true if a member has chosen its current role itself. */
  public boolean hasVoluntaryRole(Cid member) {
    return Objects.requireNonNull(state.memberRecords().get(member)).assignments().stream()
        .map(RoleAssignment::node)
        .allMatch(
            node ->
                CutoffMarker.isVoluntary(node.entry())
                    || node.authorization()
                        .filter(author -> author.isSelfRevocation(node.entry()))
                        .isPresent());
  }

  /** Returns true if a member with a role may remove or demote another member of its account. */
  boolean mayRestrict(Cid member, Role role, Cid target) {
    return !member.equals(target)
        && idOf(member).equals(idOf(target))
        && Optional.ofNullable(state.memberRecords().get(target))
            .flatMap(MemberRecord::role)
            .filter(other -> !other.mayInvite() && other.compareTo(role) <= 0)
            .isPresent();
  }

  private Cid memberOf(PublicKey device) {
    return Objects.requireNonNull(state.devices().get(device)).member();
  }

  /**
   * Returns the function that creates the entries for the first open request that a device may
   * execute. An admin may execute every request, and another device those about its own account.
   */
  public Optional<Function<RevocationEntries, List<byte[]>>> nextRequest(PublicKey self) {
    AccountRequests requests = state.adminRecords().requests();
    Optional<Role> role = state.role(self);
    Predicate<Cid> mayChange =
        member ->
            role.isPresent()
                && (role.get().mayInvite()
                    || member.equals(memberOf(self))
                    || mayRestrict(memberOf(self), role.get(), member));
    for (Digest subject : requests.bySubject().keySet()) {
      PublicKey device = PublicKey.of(subject.bytes());
      if (requests.removesDevice(state, device) && mayChange.test(memberOf(device))) {
        return Optional.of(entries -> entries.removeDeviceVoluntarily(device));
      }
      Cid member = Cid.ofBlock(subject);
      Optional<RoleAssignment> request = requests.aboutMember(state, member);
      if (request.isPresent() && mayChange.test(member)) {
        return Optional.of(
            entries -> entries.assignVoluntarily(member, request.get().role(), Set.of()));
      }
    }
    return Optional.empty();
  }

  private static boolean exceeds(MemberRecord linked, MemberRecord primary) {
    int order =
        linked.role().map(Role::ordinal).orElse(-1) - primary.role().map(Role::ordinal).orElse(-1);
    return order > 0
        || (order == 0
            && !primary.scopes().isEmpty()
            && (linked.scopes().isEmpty() || !primary.scopes().containsAll(linked.scopes())));
  }

  /** Returns true if no other account has an owner device. */
  public boolean hasAllOwnerDevices(Cid account) {
    return state.ownerDevices().stream()
        .allMatch(device -> idOf(device).equals(Optional.of(account)));
  }

  /** Returns true if the member of a device was removed, but not the device itself. */
  public boolean belongsToRemovedMember(PublicKey device) {
    DeviceRecord row = state.devices().get(device);
    return row != null && row.isActive() && state.role(device).isEmpty();
  }

  /** Returns the entry with which a device has joined, unless the device was removed since. */
  public Optional<Cid> joinOf(PublicKey device) {
    return Optional.ofNullable(state.devices().get(device))
        .filter(DeviceRecord::isActive)
        .map(row -> row.effectiveChange().node().cid());
  }

  /** Returns the device that has written the invite of a device's latest join. */
  public Optional<PublicKey> inviterOf(PublicKey device) {
    return Optional.ofNullable(state.devices().get(device))
        .flatMap(row -> row.effectiveChange().invite())
        .flatMap(invite -> deviceOf(invite.author()));
  }

  /** Returns true if the sign-out of the inviting device has ended the latest join of a device. */
  public boolean isRemovedWithInviter(PublicKey device) {
    DeviceRecord row = state.devices().get(device);
    if (row == null || row.isActive()) {
      return false;
    }
    EntryNode end = row.effectiveChange().node();
    return row.effectiveChange().invite().stream()
        .flatMap(
            invite -> Objects.requireNonNull(state.invites().get(invite.cid())).changes().stream())
        .map(DeviceRecord.Change::node)
        .filter(node -> end.equals(node) || end.entry() instanceof Entry.Join)
        .anyMatch(
            node ->
                node.entry() instanceof Entry.RemoveDevice removal
                    && !removal.device().equals(device)
                    && node.authorization().orElseThrow().isSelfRevocation(removal));
  }

  /**
   * Returns true if a device has recovered, and is out only because an entry has revoked the invite
   * of its earlier join without knowing the recovery.
   */
  public boolean hasLostRecoveryWithInvite(PublicKey device) {
    DeviceRecord row = state.devices().get(device);
    return row != null
        && !row.isActive()
        && Recovery.generationOf(row) > 0
        && row.removals().stream()
            .map(EntryNode::entry)
            .allMatch(
                entry ->
                    entry instanceof Entry.RemoveDevice removal
                        && !removal.device().equals(device));
  }

  /**
   * Returns true if the device of an author key was removed, and has joined again with another key.
   */
  public boolean isRetired(AuthorId author) {
    return state.rejoins().retiredAuthors().containsKey(author);
  }

  /**
   * Returns true if the revocation of an invite has revoked all later writes of an author key. A
   * recovery makes the device active again, but does not restore that key.
   */
  public boolean isRevokedWithInvite(AuthorId author) {
    return state.rejoins().revokedAuthors().containsKey(author);
  }

  /** Returns true if a new device could join with an invite at the given time. */
  public boolean isUsableInvite(byte[] secret, long nowMillis) {
    return invites(secret)
        .anyMatch(
            row ->
                state.isOpen(row)
                    && row.expiresMillis().orElse(Long.MAX_VALUE) >= nowMillis
                    && Objects.requireNonNull(state.memberRecords().get(row.member()))
                        .role()
                        .isPresent());
  }

  /** Returns true if the log has an open invite, other than the invite of an archive. */
  public boolean hasOpenInvite() {
    List<DeviceRecord> invites = new ArrayList<>();
    state.invites().forEach(invites::add);
    return invites.stream()
        .filter(invite -> !invite.isReusable() && state.isOpen(invite))
        .map(invite -> Objects.requireNonNull(state.memberRecords().get(invite.member())))
        .anyMatch(member -> member.role().isPresent());
  }

  /** Returns true if an invite was created for an archive. */
  public boolean isArchiveInvite(byte[] secret) {
    return invites(secret).anyMatch(DeviceRecord::isReusable);
  }

  /** Returns the device that has created the invite of an archive, or empty for another invite. */
  public Optional<PublicKey> archiveCreator(byte[] secret) {
    return invites(secret)
        .filter(DeviceRecord::isReusable)
        .findFirst()
        .flatMap(row -> row.effectiveChange().invite())
        .map(invite -> state.authors().get(invite.author()));
  }

  /** Returns true if a device has a rank from a recovery. */
  public boolean hasRecovered(PublicKey device) {
    return Recovery.rankOf(state, device) > 0;
  }

  /** Returns true if a device has ever joined with an invite. */
  public boolean isInviteUsedBy(byte[] secret, PublicKey device) {
    return invites(secret).anyMatch(row -> row.isUsedBy(device));
  }

  /**
   * Returns true if a device has not used an invite, and belongs to another account than the
   * invite. The invite of an archive is exempt, because members may restore each other's archives.
   */
  public boolean isInviteOfOtherAccount(byte[] secret, PublicKey device) {
    return invites(secret)
        .anyMatch(
            row ->
                !row.isReusable()
                    && !row.isUsedBy(device)
                    && !idOf(device).equals(Optional.of(idOf(row.member()))));
  }

  private Stream<DeviceRecord> invites(byte[] secret) {
    return state.invitesWith(InviteKeys.of(secret)).stream()
        .map(id -> Objects.requireNonNull(state.invites().get(id)));
  }
}
