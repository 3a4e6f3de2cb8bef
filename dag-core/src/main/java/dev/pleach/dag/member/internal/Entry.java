package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Signature;
import dev.pleach.dag.member.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;

/** The decoded payload of one block of the member log. {@link EntryCodec} defines the layout. */
sealed interface Entry {
  /**
   * The genesis entry, which creates the database with its first member and its first content key.
   *
   * @param oneTimeKey the key that may sign the addition of a recovery key, if the entry has none
   */
  record Genesis(
      boolean hasKeyPerCollection,
      DeviceCertificate certificate,
      SealedName name,
      WrappedKey wrappedKey,
      Optional<RecoveryKey> recoveryKey,
      Optional<PublicKey> oneTimeKey)
      implements Entry {}

  /** The Ed25519 key and the X25519 key that are derived from the secret of a recovery link. */
  record RecoveryKey(PublicKey key, byte[] point) {
    static RecoveryKey ofSeed(byte[] seed) {
      return new RecoveryKey(InviteKeys.of(seed), AgreementKey.ofSeed(seed).point());
    }
  }

  /**
   * Gives a database its recovery key. A key entry of the same commit wraps the content key.
   *
   * @param proof the signature of the one-time key, if the author has held that key
   */
  record AddRecoveryKey(RecoveryKey key, Optional<Signature> proof) implements Entry {}

  /**
   * Makes a device the owner device with the highest rank.
   *
   * @param member the member of the device, or empty if the entry adds a member
   */
  record Recover(
      long generation,
      Optional<Cid> member,
      Signature proof,
      DeviceCertificate certificate,
      SealedName name,
      WrappedKey wrappedKey)
      implements Entry {}

  /** Invites a new member. */
  record Invite(
      Role role,
      SortedSet<ScopeId> scopes,
      OptionalLong expiresMillis,
      PublicKey key,
      byte[] point,
      SealedName name,
      WrappedKey wrappedKey)
      implements Entry {}

  /**
   * Invites one more device of the author's member. A reusable invite admits any number of devices,
   * because an archive can be restored repeatedly.
   */
  record InviteDevice(
      boolean isReusable,
      OptionalLong expiresMillis,
      PublicKey key,
      byte[] point,
      WrappedKey wrappedKey)
      implements Entry {}

  /**
   * Adds a device that joins with an invite. The key of the invite has signed the key of the
   * device.
   *
   * @param isRepeated whether the join also ends the earlier sign-in of the device
   * @param replaced the first joins that the device has discarded, and that a peer may still have
   */
  record Join(
      boolean isRepeated,
      List<Cid> replaced,
      Cid invite,
      Signature proof,
      DeviceCertificate certificate,
      SealedName name,
      WrappedKey wrappedKey)
      implements Entry {}

  /** Binds a new author key to a device that has joined. */
  record Author(DeviceCertificate certificate) implements Entry {}

  /** Assigns a role to a member, or removes the member if the role is empty. */
  record AssignRole(
      Cid member, Optional<Role> role, SortedSet<ScopeId> scopes, RevocationCutoff cutoff)
      implements Entry {}

  /** Removes a device. */
  record RemoveDevice(PublicKey device, RevocationCutoff cutoff) implements Entry {}

  /** Revokes an invite, and removes the devices that used the invite concurrently. */
  record RevokeInvite(Cid invite, RevocationCutoff cutoff) implements Entry {}

  /**
   * Introduces a new content key, or wraps a known key for more recipients. The entry includes
   * former keys, encrypted under that key.
   */
  record Key(WrappedKey wrappedKey, List<FormerKey> formerKeys) implements Entry {}

  /** Publishes the scope secret of a collection for relays. */
  record Scope(ScopeSecret secret) implements Entry {}

  /**
   * Publishes the {@link CollectionSecret} of a collection, encrypted for the holders of the
   * collection's keys.
   */
  record Label(ScopeId scope, byte[] encrypted) implements Entry {}

  /**
   * Shares the keys of one collection with limited readers. The keys are encrypted under a
   * single-use key.
   */
  record Share(ScopeId scope, WrappedKey wrappedKey, List<FormerKey> keys) implements Entry {}

  /**
   * A content key that is encrypted under a later key. The layout is the id (4 bytes), the
   * synthetic IV (16) and the key (32).
   */
  record FormerKey(int id, byte[] encrypted) {}
}
