package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.member.InviteSecret;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The genesis entry of a member log, together with the id of the database that the entry creates.
 *
 * @param database the database id, which is a hash of the entry
 * @param entry the payload of the first block, which has no links
 * @param oneTimeSeed the secret for {@link MemberEntries#addRecoveryKey}, which the caller stores
 */
@SuppressWarnings("ArrayRecordComponent")
public record Founding(DatabaseId database, byte[] entry, Optional<byte[]> oneTimeSeed) {
  /**
   * Creates the genesis entry of a private database whose only member is an owner with this device.
   * The entry contains only the public keys of the seeds.
   *
   * @param name the member's name, at most {@link SealedName#NAME_BYTES_MAX} bytes
   * @param hasKeyPerCollection whether each collection is encrypted with its own key
   * @param recoverySeed the secret for {@link MemberEntries#recover}
   * @param hasOneTimeKey whether the entry gets a one-time key; requires no recovery seed
   * @param random fills an array with cryptographically secure random bytes
   */
  public static Founding create(
      SigningKey peerKey,
      AuthorId author,
      String name,
      boolean hasKeyPerCollection,
      Optional<byte[]> recoverySeed,
      boolean hasOneTimeKey,
      Consumer<byte[]> random) {
    Optional<Entry.RecoveryKey> recoveryKey = recoverySeed.map(Entry.RecoveryKey::ofSeed);
    ContentKey key = MemberEntries.newContentKey(random);
    DeviceCertificate certificate =
        DeviceCertificate.sign(DeviceCertificate.NO_DATABASE, peerKey, author);
    List<byte[]> points = new ArrayList<>(List.of(certificate.point()));
    recoveryKey.ifPresent(one -> points.add(one.point()));
    WrappedKey wrappedKey = WrappedKey.wrap(DeviceCertificate.NO_DATABASE, key, points, random);
    Optional<byte[]> oneTimeSeed =
        hasOneTimeKey ? Optional.of(new byte[InviteSecret.BYTES]) : Optional.empty();
    oneTimeSeed.ifPresent(random);
    byte[] entry =
        EntryCodec.encode(
            new Entry.Genesis(
                hasKeyPerCollection,
                certificate,
                SealedName.encrypt(key, certificate.device(), name),
                wrappedKey,
                recoveryKey,
                oneTimeSeed.map(InviteKeys::of)));
    return new Founding(MemberLog.databaseIdOf(entry), entry, oneTimeSeed);
  }
}
