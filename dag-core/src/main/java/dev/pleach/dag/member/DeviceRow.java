package dev.pleach.dag.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a device or an invite in the member log. An invite is treated like a device, because
 * it also is a key that belongs to a member and receives wrapped content keys.
 *
 * @param key the peer key of the device, or the public key of the invite
 * @param point the X25519 public key
 * @param name the name that the device gave itself
 * @param changes the joins and removals that no later change supersedes
 * @param authors the keys with which the device signs blocks, in the order in which they were added
 * @param isInvite whether this is an invite
 * @param expiresMillis the expiry time of the invite
 * @param used the devices that used the invite
 * @param wasIn whether the device has ever been active
 * @param seen the blocks of the device that the members who removed it had received
 */
record DeviceRow(
    PublicKey key,
    byte[] point,
    SealedName name,
    List<Change> changes,
    List<AuthorId> authors,
    boolean isInvite,
    OptionalLong expiresMillis,
    List<PublicKey> used,
    boolean wasIn,
    List<SeenBlocks> seen) {

  /**
   * A join or a removal of a device.
   *
   * @param place the entry that made the change
   * @param member the member that the device belongs to
   * @param invite the invite with which the device joined; empty for the device that created the
   *     database
   */
  record Change(PlacedEntry place, boolean isIn, Cid member, Optional<PlacedEntry> invite) {}

  static DeviceRow invite(
      PublicKey key, byte[] point, SealedName name, OptionalLong expiresMillis, Change change) {
    return new DeviceRow(
        key,
        point,
        name,
        List.of(change),
        List.of(),
        true,
        expiresMillis,
        List.of(),
        change.isIn(),
        List.of());
  }

  static DeviceRow device(Card card, SealedName name) {
    return new DeviceRow(
        card.device(),
        card.point(),
        name,
        List.of(),
        List.of(),
        false,
        OptionalLong.empty(),
        List.of(),
        false,
        List.of());
  }

  DeviceRow with(Change change, SeenBlocks newlySeen, PriorEntries past) {
    List<Change> left = new ArrayList<>();
    for (Change old : changes) {
      if (!past.isBefore(old.place(), change.place())) {
        left.add(old);
      }
    }
    left.add(change);
    return new DeviceRow(
        key,
        point,
        name,
        List.copyOf(left),
        authors,
        isInvite,
        expiresMillis,
        used,
        wasIn || change.isIn(),
        newlySeen.rows().isEmpty() ? seen : SeenBlocks.joined(seen, newlySeen));
  }

  DeviceRow withAuthor(AuthorId author, Card card) {
    List<AuthorId> more = new ArrayList<>(authors);
    more.add(author);
    return new DeviceRow(
        key,
        card.point(),
        name,
        changes,
        List.copyOf(more),
        isInvite,
        expiresMillis,
        used,
        wasIn,
        seen);
  }

  /**
   * Returns true for an invite that was used and cannot be used again. Only a reusable invite can
   * be used more than once.
   */
  boolean isSpent() {
    return isInvite && !used.isEmpty() && !isLasting();
  }

  private boolean isLasting() {
    return stands()
        .invite()
        .filter(invite -> invite.entry() instanceof Entry.InviteDevice device && device.isLasting())
        .isPresent();
  }

  DeviceRow usedBy(PublicKey device) {
    List<PublicKey> more = new ArrayList<>(used);
    more.add(device);
    return new DeviceRow(
        key,
        point,
        name,
        changes,
        authors,
        isInvite,
        expiresMillis,
        List.copyOf(more),
        wasIn,
        seen);
  }

  /**
   * Returns true unless the device was removed. If a removal and a join are concurrent, the removal
   * wins.
   */
  boolean isIn() {
    return changes.stream().allMatch(Change::isIn);
  }

  /** Returns the change that assigns the device to its member. */
  Change stands() {
    return changes.get(0);
  }

  Cid member() {
    return stands().member();
  }
}
