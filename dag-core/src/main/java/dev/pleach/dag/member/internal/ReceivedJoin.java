package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.block.Block;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A valid join that is not in the log yet. The methods find the evidence that the join needs for
 * its admission (docs/spec/members.md#admission). An instance describes the log at the time of its
 * creation. Not thread-safe.
 */
public final class ReceivedJoin {
  private final MemberLog log;
  private final MemberState state;
  private final PublicKey device;
  private final DeviceRecord invite;

  private ReceivedJoin(MemberLog log, Entry.Join join) {
    this.log = log;
    this.state = log.now();
    this.device = join.certificate().device();
    this.invite = Objects.requireNonNull(state.invites().get(join.invite()));
  }

  /** Works like {@link #of}, but also for a join that needs no admission. */
  public static Optional<ReceivedJoin> ofAnyInvite(MemberLog log, Block block) {
    return decode(block).orElse(null) instanceof Entry.Join join
        ? Optional.of(new ReceivedJoin(log, join))
        : Optional.empty();
  }

  /** Returns true if the invite can expire or be used up. */
  public boolean needsAdmission() {
    return invite.needsAdmission();
  }

  /** Returns the device that has written the invite. */
  public PublicKey inviter() {
    return invite
        .effectiveChange()
        .invite()
        .flatMap(EntryNode::authorization)
        .orElseThrow()
        .device();
  }

  /** Returns the account to which the invite adds the device. */
  public Cid account() {
    return accountOf(invite);
  }

  /** Returns true if a block has the form of a join. */
  public static boolean isJoin(Block block) {
    return decode(block).orElse(null) instanceof Entry.Join;
  }

  private static Optional<Entry> decode(Block block) {
    return EntryValidator.validate(block).isPresent()
        ? Optional.empty()
        : EntryCodec.decode(block.payload()).value();
  }

  /** Returns the device that joins. */
  public PublicKey device() {
    return device;
  }

  /** Returns true if the device has the account and the role of the invite anyway. */
  public boolean isRedundant() {
    DeviceRecord row = state.devices().get(device);
    return row != null
        && row.isActive()
        && accountOf(row).equals(accountOf(invite))
        && memberOf(row).role().equals(memberOf(invite).role())
        && memberOf(row).scopes().equals(memberOf(invite).scopes());
  }

  /**
   * Returns true if another device of a current member has written an entry. For a join that a
   * removal has voided anyway, a removed device counts too, so that admins learn of the join and of
   * its writes.
   *
   * @param descendant a block with a verified signature that descends from this join
   */
  public boolean isReceipt(Block descendant) {
    PublicKey author = state.authors().get(descendant.author());
    if (author != null) {
      boolean isVoid = !invite.isActive() || memberOf(invite).role().isEmpty();
      return isOtherMember(author) || (isVoid && !author.equals(device));
    }
    // The first entry of a new author key binds the key to its device.
    return decode(descendant).orElse(null) instanceof Entry.Author binding
        && isOtherMember(binding.certificate().device())
        && binding.certificate().isValidFor(log.database(), descendant.author());
  }

  private boolean isOtherMember(PublicKey other) {
    return !other.equals(device) && state.role(other).isPresent();
  }

  /**
   * Returns true if the same device joins the same account again, with an invite that is usable at
   * a time in milliseconds since 1970.
   */
  public boolean isRenewedBy(Block descendant, long nowMillis) {
    if (!(decode(descendant).orElse(null) instanceof Entry.Join next)) {
      return false;
    }
    DeviceRecord nextInvite = state.invites().get(next.invite());
    return nextInvite != null
        && next.certificate().device().equals(device)
        && accountOf(nextInvite).equals(accountOf(invite))
        && state.isOpen(nextInvite)
        && memberOf(nextInvite).role().isPresent()
        && !log.isLateJoin(descendant, nowMillis)
        && nextInvite
            .key()
            .verifies(
                DeviceCertificate.signedBytes("pleach join 1", log.database(), device.bytes()),
                next.proof());
  }

  /** Returns true if a block is the invite that has one of some secrets. */
  public static boolean isInviteWith(Block block, List<byte[]> secrets) {
    Entry entry = decode(block).orElse(null);
    PublicKey key =
        entry instanceof Entry.Invite member
            ? member.key()
            : entry instanceof Entry.InviteDevice own ? own.key() : null;
    return key != null && secrets.stream().anyMatch(secret -> InviteKeys.of(secret).equals(key));
  }

  private Cid accountOf(DeviceRecord row) {
    return new Accounts(state).idOf(row.member());
  }

  private MemberRecord memberOf(DeviceRecord row) {
    return Objects.requireNonNull(state.memberRecords().get(row.member()));
  }
}
