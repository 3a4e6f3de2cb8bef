package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
 * @param joins the entries with which devices have used the invite
 * @param wasActive whether the device has ever been active
 * @param cutoffs the blocks of the device that the members who removed it had received
 */
record DeviceRecord(
    PublicKey key,
    byte[] point,
    SealedName name,
    List<Change> changes,
    List<AuthorId> authors,
    boolean isInvite,
    OptionalLong expiresMillis,
    List<EntryNode> joins,
    boolean wasActive,
    List<RevocationCutoff> cutoffs) {

  /**
   * A join or a removal of a device.
   *
   * @param node the entry that made the change
   * @param member the member that the device belongs to
   * @param invite the invite with which the device joined; empty for the device that created the
   *     database
   */
  record Change(EntryNode node, boolean isActive, Cid member, Optional<EntryNode> invite) {}

  static DeviceRecord invite(
      PublicKey key, byte[] point, SealedName name, OptionalLong expiresMillis, Change change) {
    return new DeviceRecord(
        key,
        point,
        name,
        List.of(change),
        List.of(),
        true,
        expiresMillis,
        List.of(),
        change.isActive(),
        List.of());
  }

  static DeviceRecord device(DeviceCertificate certificate, SealedName name) {
    return new DeviceRecord(
        certificate.device(),
        certificate.point(),
        name,
        List.of(),
        List.of(),
        false,
        OptionalLong.empty(),
        List.of(),
        false,
        List.of());
  }

  DeviceRecord with(Change change, RevocationCutoff newCutoff, CausalContext context) {
    List<Change> remaining = new ArrayList<>();
    for (Change old : changes) {
      if (!context.happenedBefore(old.node(), change.node())) {
        remaining.add(old);
      }
    }
    remaining.add(change);
    return new DeviceRecord(
        key,
        point,
        name,
        List.copyOf(remaining),
        authors,
        isInvite,
        expiresMillis,
        joins,
        wasActive || change.isActive(),
        newCutoff.rows().isEmpty() ? cutoffs : AppendOnlyList.append(cutoffs, newCutoff));
  }

  /**
   * Ends the earlier sign-ins, and moves the device to a member.
   *
   * @param isIgnored selects the removals that do not concern the new sign-in
   */
  DeviceRecord movedTo(Cid member, Predicate<Change> isIgnored) {
    return withChanges(
        changes.stream()
            .filter(one -> !(one.node().entry() instanceof Entry.Join) && !isIgnored.test(one))
            .map(
                one -> one.isActive() ? one : new Change(one.node(), false, member, one.invite())));
  }

  /** Returns the device without the effects of some joins. */
  DeviceRecord withoutJoins(List<Cid> replaced) {
    return withChanges(changes.stream().filter(one -> !replaced.contains(one.node().cid())));
  }

  private DeviceRecord withChanges(Stream<Change> rest) {
    return new DeviceRecord(
        key,
        point,
        name,
        rest.toList(),
        authors,
        isInvite,
        expiresMillis,
        joins,
        wasActive,
        cutoffs);
  }

  DeviceRecord withAuthor(AuthorId author, DeviceCertificate certificate) {
    return new DeviceRecord(
        key,
        certificate.point(),
        name,
        changes,
        AppendOnlyList.append(authors, author),
        isInvite,
        expiresMillis,
        joins,
        wasActive,
        cutoffs);
  }

  /**
   * Returns true for an invite that was used and cannot be used again. Only a reusable invite can
   * be used more than once.
   */
  boolean isSpent() {
    return isInvite && !joins.isEmpty() && !isReusable();
  }

  /** Returns true for an invite whose joins can be late. */
  boolean needsAdmission() {
    return !isReusable() || expiresMillis.isPresent();
  }

  boolean isReusable() {
    return effectiveChange()
        .invite()
        .filter(
            invite -> invite.entry() instanceof Entry.InviteDevice device && device.isReusable())
        .isPresent();
  }

  DeviceRecord withName(SealedName newName) {
    return new DeviceRecord(
        key, point, newName, changes, authors, isInvite, expiresMillis, joins, wasActive, cutoffs);
  }

  /** Returns the devices that have used the invite. */
  List<PublicKey> usedBy() {
    return joins.stream().map(DeviceRecord::deviceOf).toList();
  }

  boolean isUsedBy(PublicKey device) {
    for (EntryNode join : joins) {
      if (deviceOf(join).equals(device)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the device that a join entry adds. */
  static PublicKey deviceOf(EntryNode join) {
    return ((Entry.Join) join.entry()).certificate().device();
  }

  /** Returns true if this device has created or used an invite, and so has its secret. */
  boolean knowsSecretOf(DeviceRecord invite) {
    return invite.isUsedBy(key)
        || authors.contains(invite.effectiveChange().invite().orElseThrow().author());
  }

  /** Returns true if this invite is for the next device of the member of a device. */
  boolean outlastsSignOutOf(PublicKey device) {
    return effectiveChange().invite().orElseThrow().entry() instanceof Entry.InviteDevice
        && !isReusable()
        && !isUsedBy(device);
  }

  DeviceRecord withJoin(EntryNode join) {
    List<EntryNode> more = new ArrayList<>(joins);
    more.add(join);
    return new DeviceRecord(
        key,
        point,
        name,
        changes,
        authors,
        isInvite,
        expiresMillis,
        List.copyOf(more),
        wasActive,
        cutoffs);
  }

  /**
   * Returns true unless the device was removed. If a removal and a join are concurrent, the removal
   * wins.
   */
  boolean isActive() {
    return changes.stream().allMatch(Change::isActive);
  }

  /** Returns the entries because of which the device or invite is not active. */
  Set<EntryNode> removals() {
    return changes.stream()
        .filter(change -> !change.isActive())
        .map(Change::node)
        .collect(Collectors.toSet());
  }

  /** Returns the entries that have revoked this invite explicitly. */
  Stream<EntryNode> revocations() {
    return removals().stream().filter(one -> one.entry() instanceof Entry.RevokeInvite);
  }

  /** Returns the change that assigns the device to its member. */
  Change effectiveChange() {
    return changes.get(0);
  }

  Cid member() {
    return effectiveChange().member();
  }
}
