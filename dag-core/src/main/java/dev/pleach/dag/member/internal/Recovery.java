package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;

/**
 * The recovery key of a database (docs/spec/accounts.md). No entry revokes the key. Immutable.
 *
 * @param key the public keys, as a recipient of content keys that belongs to the member who has
 *     created the key
 * @param generation the highest generation of a recovery so far, or 0
 */
record Recovery(DeviceRecord key, long generation) {
  /** Returns the genesis entry or the addition that contains the key. */
  EntryNode origin() {
    return key.effectiveChange().node();
  }

  Recovery with(Entry.Recover entry) {
    return new Recovery(key, Math.max(generation, entry.generation()));
  }

  /**
   * Returns the generation of the latest recovery of an owner device, or 0 for any other device.
   */
  static long rankOf(MemberState state, PublicKey device) {
    DeviceRecord row = state.devices().get(device);
    return row != null && state.role(device).equals(Optional.of(Role.OWNER))
        ? generationOf(row)
        : 0;
  }

  /** Returns the highest rank among the devices of a member. */
  static long rankOf(MemberState state, Cid member) {
    return state.recovery().filter(one -> one.generation() > 0).stream()
        .flatMap(_ -> state.ownerDevices().stream())
        .map(device -> Objects.requireNonNull(state.devices().get(device)))
        .filter(row -> row.member().equals(member))
        .mapToLong(Recovery::generationOf)
        .max()
        .orElse(0);
  }

  static long generationOf(DeviceRecord device) {
    return device.changes().stream()
        .mapToLong(
            change -> change.node().entry() instanceof Entry.Recover entry ? entry.generation() : 0)
        .max()
        .orElse(0);
  }

  /**
   * Returns the member that a recovering device belongs to, or empty if the recovery adds a member.
   */
  Optional<Cid> memberFor(MemberState state, PublicKey device) {
    DeviceRecord known = state.devices().get(device);
    return Optional.of(known != null && known.isActive() ? known.member() : key.member())
        .filter(
            id ->
                Objects.requireNonNull(state.memberRecords().get(id))
                    .role()
                    .equals(Optional.of(Role.OWNER)));
  }

  /**
   * Returns the message of the next proof. A stolen device cannot reuse its proof for a higher rank
   * or another member.
   */
  byte[] signedBytes(DatabaseId database, PublicKey device, AuthorId author, Optional<Cid> member) {
    return DeviceCertificate.signedBytes(
        "pleach recover 1",
        database,
        device.bytes(),
        author.bytes(),
        member.map(id -> id.digest().bytes()).orElseGet(() -> new byte[32]),
        ByteBuffer.allocate(32).putLong(generation + 1).array());
  }

  /** Returns the reason why a recovery is invalid, or empty. */
  Optional<String> validate(
      DatabaseId database, MemberState before, AuthorId author, Entry.Recover entry) {
    PublicKey device = entry.certificate().device();
    Optional<Cid> member = memberFor(before, device);
    if (entry.generation() != generation + 1
        || !entry.member().equals(member)
        || !key.key().verifies(signedBytes(database, device, author, member), entry.proof())) {
      return Optional.of("not signed by the recovery key of the database");
    }
    DeviceRecord known = before.devices().get(device);
    return known != null && known.isActive() && member.isEmpty()
        ? Optional.of(
            "this device belongs to a member who is no owner; use the recovery link on a device of an owner, or with a new data directory")
        : Optional.empty();
  }
}
