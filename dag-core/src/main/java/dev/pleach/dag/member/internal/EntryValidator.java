package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates a member log entry against the state before the entry. The checks return the reason for
 * a rejection, or empty if the entry is valid. The same rules apply to received entries and to
 * entries that this device is about to write.
 */
final class EntryValidator {
  private static final Optional<String> VALID = Optional.empty();

  private final DatabaseId database;
  private final MemberState before;
  private final AuthorId author;

  EntryValidator(DatabaseId database, MemberState before, AuthorId author) {
    this.database = database;
    this.before = before;
    this.author = author;
  }

  /**
   * Checks the fields of the block that contains an entry, regardless of the entry's content.
   * Returns the reason for a rejection, or empty.
   */
  static Optional<String> validate(Block block) {
    if (block.payloadType() != Block.TYPE_MEMBERS) {
      return reject("payload type " + block.payloadType() + ", not that of a member log");
    }
    return block.opCount() != 1 || !block.fields().authority().isEmpty()
        ? reject("an entry must have exactly one op and no authority")
        : VALID;
  }

  Optional<String> validate(Entry entry) {
    return switch (entry) {
      case Entry.Join join -> checkJoin(join);
      case Entry.Recover recovery -> checkRecovery(recovery);
      case Entry.AddRecoveryKey addition ->
          authorize(entry, actor -> AddedRecoveryKeys.validate(database, before, actor, addition));
      case Entry.Author binding -> checkAuthorBinding(binding.certificate());
      case Entry.Invite invite ->
          authorize(
              entry,
              _ ->
                  checkScopeLimit(Optional.of(invite.role()), invite.scopes())
                      .or(() -> checkInvite(invite.point(), invite.wrappedKey())));
      case Entry.InviteDevice invite ->
          authorize(entry, _ -> checkInvite(invite.point(), invite.wrappedKey()));
      case Entry.AssignRole decide ->
          authorize(entry, actor -> checkRoleAssignment(decide).or(() -> checkRank(entry, actor)));
      case Entry.RemoveDevice removal ->
          authorize(
              entry,
              actor -> checkDeviceRemoval(removal, actor.role()).or(() -> checkRank(entry, actor)));
      case Entry.RevokeInvite revocation ->
          authorize(entry, _ -> checkInviteRevocation(revocation));
      case Entry.Label _ -> authorize(entry, _ -> checkKeyPerCollection());
      case Entry.Share share ->
          authorize(entry, actor -> checkKeyPerCollection().or(() -> checkShare(share, actor)));
      case Entry.Key key ->
          authorize(
              entry, _ -> key.wrappedKey().isNone() ? reject("a key entry without a key") : VALID);
      case Entry.Genesis _, Entry.Scope _ -> authorize(entry, _ -> VALID);
    };
  }

  /** Rejects an entry whose author lacks the required role, and otherwise runs a further check. */
  private Optional<String> authorize(Entry entry, Function<Authorization, Optional<String>> check) {
    Optional<Authorization> authorization = authorization(entry);
    if (authorization.isEmpty()) {
      return reject(
          "author "
              + author.hex()
              + " is not a member of this database; join with an invite first");
    }
    Role own = authorization.get().role();
    if (own.compareTo(authorization.get().requiredRole()) < 0) {
      return reject(
          String.format(
              "a member with the role '%s' cannot do this; it requires '%s'",
              own.word(), authorization.get().requiredRole().word()));
    }
    return check.apply(authorization.get());
  }

  /**
   * Returns the authorization with which the author writes the entry. Returns empty if the author
   * is not a member or has no role in this state.
   */
  Optional<Authorization> authorization(Entry entry) {
    PublicKey key = before.authors().get(author);
    Optional<Role> role = before.role(author);
    DeviceRecord device = key == null ? null : before.devices().get(key);
    if (role.isEmpty() || device == null) {
      return Optional.empty();
    }
    return Optional.of(
        Authorization.of(before, device, requiredRole(entry, device.member(), role.get())));
  }

  /**
   * Returns the lowest role that may write the entry. Returns empty if the entry only affects the
   * author's own member, so that any role is sufficient.
   */
  private Optional<Role> requiredRole(Entry entry, Cid own, Role role) {
    if (isAboutOwnAccount(entry, own, role)) {
      return Optional.empty();
    }
    return switch (entry) {
      case Entry.Invite invite -> Optional.of(atLeastAdmin(Optional.of(invite.role())));
      case Entry.AssignRole decide ->
          decide.member().equals(own) && doesNotIncreaseAccess(decide, role)
              ? decide.role()
              : Optional.of(
                  max(atLeastAdmin(decide.role()), atLeastAdmin(roleOf(decide.member()))));
      case Entry.RemoveDevice removal ->
          requiredRoleFor(before.devices().get(removal.device()), own);
      case Entry.RevokeInvite revocation ->
          requiredRoleFor(before.invites().get(revocation.invite()), own);
      case Entry.InviteDevice _, Entry.Share _ -> Optional.empty();
      case Entry.Label _ -> Optional.of(Role.ADMIN);
      case Entry.AddRecoveryKey _ -> Optional.of(Role.OWNER);
      case Entry.Genesis _,
          Entry.Recover _,
          Entry.Join _,
          Entry.Author _,
          Entry.Key _,
          Entry.Scope _ ->
          Optional.of(Role.WRITE);
    };
  }

  /** Returns true if an entry takes rights from another member of its author's account. */
  private boolean isAboutOwnAccount(Entry entry, Cid own, Role role) {
    if (entry instanceof Entry.RemoveDevice removal) {
      DeviceRecord device = before.devices().get(removal.device());
      return removal.cutoff().has(CutoffMarker.OWN_ACCOUNT)
          && device != null
          && new Accounts(before).mayRestrict(own, role, device.member());
    }
    return entry instanceof Entry.AssignRole decide
        && decide.cutoff().has(CutoffMarker.OWN_ACCOUNT)
        && new Accounts(before).mayRestrict(own, role, decide.member())
        && decide.scopes().isEmpty()
        && decide
            .role()
            .map(next -> next.compareTo(roleOf(decide.member()).orElseThrow()) < 0)
            .orElse(true);
  }

  private Optional<Role> requiredRoleFor(@Nullable DeviceRecord device, Cid own) {
    return device == null || device.member().equals(own)
        ? Optional.empty()
        : Optional.of(atLeastAdmin(roleOf(device.member())));
  }

  /**
   * Returns true if a member's assignment to itself does not increase its access. A member may not
   * choose which collections it reads, because that choice could win against a concurrent choice of
   * an admin.
   */
  private boolean doesNotIncreaseAccess(Entry.AssignRole decide, Role role) {
    if (decide.role().equals(Optional.of(Role.READ)) && !decide.scopes().isEmpty()) {
      return false;
    }
    MemberRecord member = before.memberRecords().get(decide.member());
    boolean isSame = member != null && member.scopes().equals(decide.scopes());
    return decide.role().map(given -> given.compareTo(role) < (isSame ? 1 : 0)).orElse(true);
  }

  private Optional<Role> roleOf(Cid member) {
    MemberRecord row = before.memberRecords().get(member);
    return row == null ? Optional.empty() : row.role();
  }

  private static Role atLeastAdmin(Optional<Role> role) {
    return max(Role.ADMIN, role.orElse(Role.ADMIN));
  }

  private static Role max(Role a, Role b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  private Optional<String> checkScopeLimit(Optional<Role> role, Set<ScopeId> scopes) {
    if (scopes.isEmpty() || role.equals(Optional.of(Role.WRITE))) {
      return VALID;
    }
    return role.equals(Optional.of(Role.READ))
        ? checkKeyPerCollection()
        : reject("only the roles 'read' and 'write' can be limited to collections");
  }

  private Optional<String> checkKeyPerCollection() {
    return before.hasKeyPerCollection()
        ? VALID
        : reject(
            "this database encrypts all collections with one key, so a reader can read all"
                + " of them; create a database with a key per collection (database create"
                + " --key-per-collection), and move the documents there");
  }

  private Optional<String> checkShare(Entry.Share share, Authorization authorization) {
    if (share.wrappedKey().isNone()
        || !share.keys().stream().allMatch(key -> before.keys().contains(key.id()))) {
      return reject("the entry shares no key, or a key that the member log does not know");
    }
    if (authorization.role().mayWrite()) {
      return VALID;
    }
    Set<Long> own = before.recipientsOf(authorization.member());
    for (long recipientId : share.wrappedKey().recipients()) {
      if (!own.contains(recipientId)) {
        return reject("a member without write access may share keys only with its own devices");
      }
    }
    return VALID;
  }

  private Optional<String> checkInvite(byte[] point, WrappedKey wrappedKey) {
    return AgreementKey.isUsable(point)
        ? checkWrappedKey(wrappedKey)
        : reject("the X25519 key of the invite cannot be used for encryption");
  }

  private Optional<String> checkWrappedKey(WrappedKey wrappedKey) {
    return wrappedKey.isNone() || before.keys().contains(wrappedKey.id())
        ? VALID
        : reject("the entry wraps a content key that the member log does not know");
  }

  private Optional<String> checkJoin(Entry.Join join) {
    DeviceRecord invite = before.invites().get(join.invite());
    if (invite == null) {
      return reject("the log has no such invite; ask for a new one");
    }
    if (invite.isSpent()) {
      return reject("another device has used this invite; ask for a new one");
    }
    if (!invite.isActive() || roleOf(invite.member()).isEmpty()) {
      return reject("the invite was revoked; ask for a new one");
    }
    PublicKey device = join.certificate().device();
    DeviceRecord known = before.devices().get(device);
    if (join.isRepeated()) {
      if (known == null || before.authors().containsKey(author)) {
        return reject("a repeated join needs a known device and a new author key");
      }
      if (before.ownerDevices().equals(Set.of(device))) {
        return rejectNoOwner();
      }
    } else if (known != null && known.isActive()) {
      return reject("device " + device.hex() + " already belongs to a member");
    } else if (known != null && !join.replaced().isEmpty()) {
      return reject("only the first join of a device can replace other joins");
    }
    byte[] signedMessage = DeviceCertificate.signedBytes("pleach join 1", database, device.bytes());
    if (!invite.key().verifies(signedMessage, join.proof())) {
      return reject("not signed by the key of the invite");
    }
    return checkCertificate(join.certificate()).or(() -> checkWrappedKey(join.wrappedKey()));
  }

  private Optional<String> checkRecovery(Entry.Recover entry) {
    return before
        .recovery()
        .map(recovery -> recovery.validate(database, before, author, entry))
        .orElseGet(() -> reject("the database has no recovery key"))
        .or(() -> checkCertificate(entry.certificate()))
        .or(() -> checkWrappedKey(entry.wrappedKey()));
  }

  private Optional<String> checkRank(Entry entry, Authorization authorization) {
    long required = 0;
    if (entry instanceof Entry.RemoveDevice removal) {
      required = Recovery.rankOf(before, removal.device());
    } else if (entry instanceof Entry.AssignRole decide
        && !decide.role().equals(Optional.of(Role.OWNER))) {
      required = Recovery.rankOf(before, decide.member());
    }
    return authorization.rank() < required
        ? reject(
            "a device that has used the recovery link outranks this device; join with the"
                + " recovery link on this device first")
        : VALID;
  }

  private Optional<String> checkAuthorBinding(DeviceCertificate certificate) {
    DeviceRecord device = before.devices().get(certificate.device());
    return device == null || !device.isActive()
        ? reject(
            "device "
                + certificate.device().hex()
                + " does not belong to a member; join with an invite first")
        : checkCertificate(certificate);
  }

  private Optional<String> checkCertificate(DeviceCertificate certificate) {
    PublicKey bound = before.authors().get(author);
    if (bound != null && !bound.equals(certificate.device())) {
      return reject("author " + author.hex() + " belongs to another device");
    }
    return certificate.isValidFor(database, author)
        ? VALID
        : reject(
            "the device certificate is not signed by the device, or its X25519 key cannot"
                + " be used for encryption");
  }

  private Optional<String> checkRoleAssignment(Entry.AssignRole decide) {
    MemberRecord member = before.memberRecords().get(decide.member());
    if (member == null) {
      return reject("no member " + decide.member());
    }
    return checkScopeLimit(decide.role(), decide.scopes())
        .or(
            () ->
                member.role().equals(Optional.of(Role.OWNER))
                        && !decide.role().equals(Optional.of(Role.OWNER))
                        && before.ownerDevices().stream()
                            .allMatch(owner -> belongsTo(owner, decide.member()))
                    ? rejectNoOwner()
                    : VALID);
  }

  private boolean belongsTo(PublicKey device, Cid member) {
    DeviceRecord row = before.devices().get(device);
    return row != null && row.member().equals(member);
  }

  private Optional<String> checkDeviceRemoval(Entry.RemoveDevice removal, Role own) {
    DeviceRecord device = before.devices().get(removal.device());
    boolean isFinal = removal.cutoff().has(CutoffMarker.FINAL);
    if (isFinal && (!own.mayInvite() || CutoffMarker.isVoluntary(removal))) {
      return reject("only an admin's decision can be final");
    }
    if (device == null || !(device.isActive() || isFinal)) {
      return reject("no member has a device " + removal.device().hex());
    }
    return before.ownerDevices().equals(Set.of(removal.device())) ? rejectNoOwner() : VALID;
  }

  private Optional<String> checkInviteRevocation(Entry.RevokeInvite revocation) {
    DeviceRecord invite = before.invites().get(revocation.invite());
    if (invite == null || !invite.isActive()) {
      return reject("no such invite is open: " + revocation.invite());
    }
    return invite.joins().isEmpty()
        ? VALID
        : reject("the invite was already used; remove the device that used it");
  }

  private static Optional<String> rejectNoOwner() {
    return reject("this would leave no owner; make another member an owner first");
  }

  private static Optional<String> reject(String reason) {
    return Optional.of(reason);
  }
}
