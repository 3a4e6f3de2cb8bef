package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Applies one entry to a member state and computes the resulting state. */
final class EntryApplier {
  private static final SortedSet<ScopeId> ALL_SCOPES = new TreeSet<>();

  private final MemberState before;
  private final EntryNode node;
  private final CausalContext context;

  private PersistentHashMap<AuthorId, PublicKey> authors;
  private PersistentHashMap<PublicKey, DeviceRecord> devices;
  private PersistentHashMap<Cid, DeviceRecord> invites;
  private PersistentHashMap<Cid, MemberRecord> members;
  private KeyHistory keys;
  private AdminRecords adminRecords;
  private Rejoins rejoins;
  private Optional<Recovery> recovery;
  private CollectionKeyState collectionKeys;
  private MemberState.@Nullable PublishedScopes publishedScopes;

  private EntryApplier(MemberState before, EntryNode node, CausalContext context) {
    this.before = before;
    this.node = node;
    this.context = context;
    this.authors = before.authors();
    this.devices = before.devices();
    this.invites = before.invites();
    this.members = before.memberRecords();
    this.keys = before.keys();
    this.adminRecords = before.adminRecords();
    this.rejoins = before.rejoins();
    this.recovery = before.recovery();
    this.collectionKeys = before.collectionKeys();
    this.publishedScopes = before.publishedScopes();
  }

  /** Returns the state after an entry, or the unchanged state if the entry has no effect. */
  static MemberState apply(MemberState before, EntryNode node, CausalContext context) {
    Entry entry = node.entry();
    boolean isRevocation =
        entry instanceof Entry.AssignRole
            || entry instanceof Entry.RemoveDevice
            || entry instanceof Entry.RevokeInvite;
    if (isRevocation && !context.takesEffect(node)) {
      return before;
    }
    EntryApplier applier = new EntryApplier(before, node, context);
    applier.applyEntry(entry);
    if (isRevocation) {
      applier.collectionKeys = applier.collectionKeys.withPermissionChange(node, context);
    }
    MemberState after =
        new MemberState(
            before,
            applier.authors,
            applier.devices,
            applier.invites,
            applier.members,
            applier.keys,
            applier.collectionKeys,
            applier.adminRecords,
            applier.rejoins,
            applier.recovery,
            applier.publishedScopes);
    boolean leavesNoOwner =
        isRevocation && before.affectsOwner(entry) && after.ownerDevices().isEmpty();
    return leavesNoOwner ? before : after;
  }

  private void applyEntry(Entry entry) {
    switch (entry) {
      case Entry.Genesis begin -> begin(begin);
      case Entry.Invite invite -> invite(invite);
      case Entry.InviteDevice invite -> inviteDevice(invite);
      case Entry.Join join -> join(join);
      case Entry.Recover recover -> recover(recover);
      case Entry.AddRecoveryKey addition ->
          setRecoveryKey(addition.key(), node.authorization().orElseThrow().member());
      case Entry.Author author -> {
        DeviceRecord device = requirePresent(devices.get(author.certificate().device()));
        rejoins = rejoins.withFurtherAuthor(device, node.author());
        bindAuthor(author.certificate());
      }
      case Entry.AssignRole decide -> {
        MemberRecord row = requirePresent(members.get(decide.member()));
        RoleAssignment assignment = new RoleAssignment(node, decide.role(), decide.scopes());
        members = members.put(decide.member(), row.with(assignment, decide.cutoff(), context));
        adminRecords =
            adminRecords
                .withAssignment(decide.member(), assignment, decide.cutoff(), context)
                .withoutRequest(decide.member().digest(), node, context);
      }
      case Entry.RemoveDevice removal -> {
        DeviceRecord device = requirePresent(devices.get(removal.device()));
        DeviceRecord.Change current = device.effectiveChange();
        if (!current.node().isSparedBy(node, current.invite(), context)) {
          removeDevice(device, removal.cutoff());
        }
      }
      case Entry.RevokeInvite revocation -> {
        if (revocation.cutoff().has(CutoffMarker.REVOKES_USERS)) {
          revokeEndedSignInsWith(revocation.invite());
        }
        revokeInvite(revocation.invite(), revocation.cutoff());
        Extension.decode(node.cid(), revocation.cutoff()).ifPresent(this::extend);
      }
      case Entry.Key key -> {
        Set<Integer> formerKeyIds = new HashSet<>();
        key.formerKeys().forEach(old -> formerKeyIds.add(old.id()));
        recordWrappedKey(key.wrappedKey(), formerKeyIds);
      }
      case Entry.Scope scope ->
          publishedScopes = new MemberState.PublishedScopes(scope.secret(), publishedScopes);
      case Entry.Share share -> collectionKeys = collectionKeys.with(share);
      case Entry.Label _ -> {}
    }
  }

  private void extend(Extension extension) {
    adminRecords =
        extension.type() == Extension.Type.REQUEST
            ? adminRecords.with(
                adminRecords.requests().with(node, extension.payload().bytes(), before, context))
            : adminRecords.withExtension(node, extension, context);
  }

  private void begin(Entry.Genesis begin) {
    collectionKeys =
        begin.hasKeyPerCollection()
            ? CollectionKeyState.PER_COLLECTION
            : CollectionKeyState.SINGLE_KEY;
    addMember(begin.name(), Role.OWNER, ALL_SCOPES, Optional.empty());
    DeviceRecord device = DeviceRecord.device(begin.certificate(), begin.name());
    DeviceRecord.Change change = new DeviceRecord.Change(node, true, node.cid(), Optional.empty());
    applyChange(device, change, RevocationCutoff.NONE);
    begin.recoveryKey().ifPresent(key -> setRecoveryKey(key, node.cid()));
    bindAuthor(begin.certificate());
    recordWrappedKey(begin.wrappedKey(), Set.of());
  }

  private void setRecoveryKey(Entry.RecoveryKey key, Cid member) {
    SealedName name = requirePresent(members.get(member)).name();
    DeviceRecord.Change change = new DeviceRecord.Change(node, true, member, Optional.empty());
    DeviceRecord row =
        DeviceRecord.invite(key.key(), key.point(), name, OptionalLong.empty(), change);
    recovery = Optional.of(new Recovery(row, 0));
  }

  private void invite(Entry.Invite invite) {
    Authorization authorization = node.authorization().orElseThrow();
    SealedName name =
        node.account().map(members::get).map(MemberRecord::name).orElse(invite.name());
    addMember(name, invite.role(), invite.scopes(), Optional.of(authorization.member()));
    DeviceRecord.Change change = new DeviceRecord.Change(node, true, node.cid(), Optional.of(node));
    invites =
        invites.put(
            node.cid(),
            DeviceRecord.invite(
                invite.key(), invite.point(), invite.name(), invite.expiresMillis(), change));
    recordWrappedKey(invite.wrappedKey(), Set.of());
  }

  private void addMember(
      SealedName name, Role role, SortedSet<ScopeId> scopes, Optional<Cid> invitedBy) {
    boolean keepsWrites = context.isVoidedVoluntarily(node);
    MemberRecord row =
        new MemberRecord(node, name, invitedBy, List.of(), List.of(), keepsWrites, List.of());
    RoleAssignment assignment = new RoleAssignment(node, Optional.of(role), scopes);
    members =
        members.put(
            node.cid(),
            context.takesEffect(node) ? row.with(assignment, RevocationCutoff.NONE, context) : row);
  }

  private void inviteDevice(Entry.InviteDevice invite) {
    Cid member = node.authorization().orElseThrow().member();
    SealedName name = requirePresent(members.get(member)).name();
    invites =
        invites.put(
            node.cid(),
            DeviceRecord.invite(
                invite.key(),
                invite.point(),
                name,
                invite.expiresMillis(),
                new DeviceRecord.Change(
                    node, context.takesEffect(node), member, Optional.of(node))));
    recordWrappedKey(invite.wrappedKey(), Set.of());
  }

  /**
   * Applies a join. An active device stays with its member, unless the join ends or replaces the
   * earlier sign-in. If the invite was revoked concurrently or has no effect, the device is
   * recorded but is not active.
   */
  private void join(Entry.Join join) {
    DeviceRecord invite = requirePresent(invites.get(join.invite()));
    invites = invites.put(join.invite(), invite.withJoin(node));
    DeviceRecord known = devices.get(join.certificate().device());
    DeviceRecord device =
        known != null
            ? known.withoutJoins(join.replaced())
            : DeviceRecord.device(join.certificate(), join.name());
    boolean endsSignIn = join.isRepeated() && !before.ownerDevices().equals(Set.of(device.key()));
    if (endsSignIn || !device.isActive() || device.changes().isEmpty()) {
      if (endsSignIn) {
        rejoins = rejoins.withRepeatedJoin(device, node, invite.member(), before);
        Optional<EntryNode> used = invite.effectiveChange().invite();
        device = device.movedTo(invite.member(), one -> node.isSparedBy(one.node(), used, context));
      } else {
        rejoins = rejoins.withJoin(device, node, adminRecords, context);
      }
      adminRecords =
          adminRecords.withoutRequest(Revocations.subjectOf(device.key()), node, context);
      DeviceRecord.Change inviteChange = invite.effectiveChange();
      if (isCancelledVoluntarily(invite)) {
        // The device counts as removed after its join, so that its writes stay.
        device =
            device.with(
                new DeviceRecord.Change(node, true, invite.member(), inviteChange.invite()),
                RevocationCutoff.NONE,
                context);
        adminRecords =
            adminRecords.withRemoval(
                device, inviteChange.invite().orElseThrow(), RevocationEntries.VOLUNTARY, context);
      }
      applyChange(
          device,
          new DeviceRecord.Change(
              node,
              invite.isActive() && context.takesEffect(node),
              invite.member(),
              inviteChange.invite()),
          RevocationCutoff.NONE);
      DeviceRecord joined = requirePresent(devices.get(device.key()));
      Accounts accounts = new Accounts(before);
      if (known != null && !accounts.idOf(known.member()).equals(accounts.idOf(joined.member()))) {
        // An unnamed member is shown under the name of its device, which another user has chosen.
        SealedName name = rejoins.formerName(known, joined.member(), accounts).orElse(join.name());
        devices = devices.put(joined.key(), joined.withName(name));
      }
      adminRecords = adminRecords.with(adminRecords.requests().withJoin(joined, before, context));
    }
    bindAuthor(join.certificate());
    recordWrappedKey(join.wrappedKey(), Set.of());
  }

  private boolean isCancelledVoluntarily(DeviceRecord invite) {
    return !invite.isActive()
        && invite.changes().stream()
            .allMatch(
                change ->
                    change.isActive()
                        || CutoffMarker.isVoluntary(change.node().entry())
                        || context.isVoidedVoluntarily(change.node()));
  }

  /**
   * Applies a recovery. The entry assigns the role again, so that the role depends on no earlier
   * grant.
   */
  private void recover(Entry.Recover entry) {
    recovery = recovery.map(old -> old.with(entry));
    boolean takesEffect = context.takesEffect(node);
    Cid member = entry.member().orElse(node.cid());
    if (entry.member().isEmpty()) {
      addMember(entry.name(), Role.OWNER, ALL_SCOPES, Optional.empty());
    } else if (takesEffect) {
      RoleAssignment owner = new RoleAssignment(node, Optional.of(Role.OWNER), ALL_SCOPES);
      members =
          members.put(
              member,
              requirePresent(members.get(member)).with(owner, RevocationCutoff.NONE, context));
    }
    DeviceRecord known = devices.get(entry.certificate().device());
    if (known != null && !known.isActive()) {
      rejoins = rejoins.withJoin(known, node, adminRecords, context);
    }
    if (known == null || takesEffect) {
      applyChange(
          known != null ? known : DeviceRecord.device(entry.certificate(), entry.name()),
          new DeviceRecord.Change(node, takesEffect, member, Optional.empty()),
          RevocationCutoff.NONE);
    }
    bindAuthor(entry.certificate());
    recordWrappedKey(entry.wrappedKey(), Set.of());
  }

  /**
   * Removes a device and revokes the invites whose secrets the device knows: the invite that it
   * joined with and the invites that it created. A final removal also covers the invites that are
   * closed already.
   */
  private void removeDevice(DeviceRecord device, RevocationCutoff cutoff) {
    DeviceRecord.Change effective = device.effectiveChange();
    applyChange(
        device,
        new DeviceRecord.Change(node, false, effective.member(), effective.invite()),
        cutoff);
    adminRecords =
        adminRecords
            .withRemoval(device, node, cutoff, context)
            .withoutRequest(Revocations.subjectOf(device.key()), node, context);
    List<Cid> known = new ArrayList<>();
    (node.isFinalRemoval() ? before.invites() : before.index().activeInvites())
        .forEach(
            candidate -> {
              Cid id = candidate.effectiveChange().invite().orElseThrow().cid();
              DeviceRecord invite = requirePresent(invites.get(id));
              if ((invite.isActive() || node.isFinalRemoval())
                  && device.knowsSecretOf(invite)
                  && !staysOpen(invite, device)) {
                known.add(id);
              }
            });
    known.forEach(invite -> revokeInvite(invite, cutoff));
    if (node.isFinalRemoval()) {
      known.forEach(this::revokeEndedSignInsWith);
    }
    List<Decision> removals = adminRecords.about(Revocations.subjectOf(device.key())).decisions();
    Decision removal = removals.get(removals.size() - 1);
    if (removal.isCurrent() && !removal.isVoluntary()) {
      revokeEndedSignIns(device);
    }
  }

  /** Returns true if this entry is a sign-out, and an invite is for its member's next device. */
  private boolean staysOpen(DeviceRecord invite, DeviceRecord device) {
    return node.entry() instanceof Entry.RemoveDevice removal
        && removal.cutoff().has(CutoffMarker.OWN_ACCOUNT)
        && removal.device().equals(device.key())
        && node.authorization().orElseThrow().isSelfRevocation(removal)
        && invite.outlastsSignOutOf(device.key());
  }

  /**
   * Revokes the writes of the devices that would be removed together with a device, had they not
   * signed out before. No role changes, because the roles decide which entries are valid.
   */
  private void revokeEndedSignIns(DeviceRecord removed) {
    List<EntryNode> joins = new ArrayList<>();
    invites.forEach(
        invite -> {
          if (removed.knowsSecretOf(invite)) {
            joins.addAll(invite.joins());
          }
        });
    for (EntryNode join : joins) {
      DeviceRecord device = requirePresent(devices.get(DeviceRecord.deviceOf(join)));
      List<Decision> decisions =
          adminRecords.about(Revocations.subjectOf(device.key())).applyingTo(join.author());
      if (!context.happenedBefore(join, node)
          && !device.key().equals(removed.key())
          && !rejoins.revokedAuthors().containsKey(join.author())
          && (!device.isActive() || rejoins.retiredAuthors().containsKey(join.author()))
          && decisions.stream().anyMatch(Decision::isVoluntary)) {
        rejoins = rejoins.withRevokedSignIn(device, join.author());
        revokeEndedSignIns(device);
      }
    }
  }

  /**
   * Revokes the writes of the devices that have used an invite and are out already. If a voluntary
   * removal of the inviter comes first in the log, the writes of such a device would otherwise
   * stay.
   */
  private void revokeEndedSignInsWith(Cid invite) {
    for (EntryNode join : requirePresent(invites.get(invite)).joins()) {
      DeviceRecord device = requirePresent(devices.get(DeviceRecord.deviceOf(join)));
      if (!context.happenedBefore(join, node)
          && (!device.isActive() || rejoins.retiredAuthors().containsKey(join.author()))) {
        rejoins = rejoins.withRevokedSignIn(device, join.author());
      }
    }
  }

  /** Revokes an invite and removes the devices that used the invite concurrently. */
  private void revokeInvite(Cid id, RevocationCutoff cutoff) {
    DeviceRecord invite = requirePresent(invites.get(id));
    DeviceRecord.Change effective = invite.effectiveChange();
    DeviceRecord.Change change =
        new DeviceRecord.Change(node, false, effective.member(), effective.invite());
    invites = invites.put(id, invite.with(change, cutoff, context));
    for (EntryNode join : invite.joins()) {
      DeviceRecord device = requirePresent(devices.get(DeviceRecord.deviceOf(join)));
      DeviceRecord.Change signIn = device.effectiveChange();
      if (signIn.node().endsEarlierSignIns() && !signIn.invite().equals(effective.invite())) {
        // The next user of the device stays, and only the sign-in with this invite is revoked.
        if (!cutoff.has(CutoffMarker.VOLUNTARY)
            && rejoins.retiredAuthors().containsKey(join.author())
            && !context.happenedBefore(join, node)) {
          rejoins = rejoins.withRevokedSignIn(device, join.author());
        }
      } else if (device.isActive()
          && Recovery.generationOf(device) == 0
          && !context.happenedBefore(device.effectiveChange().node(), node)) {
        removeDevice(device, cutoff);
      }
    }
  }

  private void applyChange(
      DeviceRecord device, DeviceRecord.Change change, RevocationCutoff cutoff) {
    devices = devices.put(device.key(), device.with(change, cutoff, context));
  }

  /**
   * Binds the entry's author key to a device. An author key belongs only to the first device that
   * the log binds it to.
   */
  private void bindAuthor(DeviceCertificate certificate) {
    if (!rejoins.retiredAuthors().containsKey(node.author())) {
      adminRecords = adminRecords.withAuthor(certificate.device(), node, context);
    }
    if (!authors.containsKey(node.author())) {
      authors = authors.put(node.author(), certificate.device());
      DeviceRecord device = requirePresent(devices.get(certificate.device()));
      devices = devices.put(device.key(), device.withAuthor(node.author(), certificate));
    }
  }

  private void recordWrappedKey(WrappedKey wrappedKey, Set<Integer> formerKeyIds) {
    DeviceRecord sender = requirePresent(devices.get(requirePresent(authors.get(node.author()))));
    if (!wrappedKey.isNone() && !keys.contains(wrappedKey.id())) {
      collectionKeys = collectionKeys.withNewKey(node, context);
    }
    keys = keys.with(wrappedKey, AgreementKey.recipientId(sender.point()), formerKeyIds);
  }

  private static <T> T requirePresent(@Nullable T value) {
    if (value == null) {
      throw new IllegalStateException("an entry of the member log was added before its links");
    }
    return value;
  }
}
