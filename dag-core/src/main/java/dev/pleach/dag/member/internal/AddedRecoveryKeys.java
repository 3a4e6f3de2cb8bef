package dev.pleach.dag.member.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the recovery keys that devices add to an existing database
 * (docs/spec/accounts.md#adding-a-recovery-key).
 */
public final class AddedRecoveryKeys {
  private AddedRecoveryKeys() {}

  /** Returns the message that the one-time key signs. */
  static byte[] signedBytes(DatabaseId database, Entry.RecoveryKey key) {
    return DeviceCertificate.signedBytes(
        "pleach recovery key 1", database, key.key().bytes(), key.point());
  }

  /** Returns true if a device could add a recovery key now with the one-time key. */
  public static boolean acceptsOneTimeKey(MemberState state, PublicKey device) {
    return !state.hasRecoveryKey()
        && Authorization.find(state, device, Role.OWNER)
            .flatMap(AddedRecoveryKeys::oneTimeKeyOf)
            .isPresent();
  }

  private static Optional<PublicKey> oneTimeKeyOf(Authorization author) {
    return author.deviceSince().entry() instanceof Entry.Genesis begin
        ? begin.oneTimeKey()
        : Optional.empty();
  }

  /** Returns the reason why the addition by an owner device is invalid, or empty. */
  static Optional<String> validate(
      DatabaseId database,
      MemberState before,
      Authorization author,
      Entry.AddRecoveryKey addition) {
    if (before.hasRecoveryKey()) {
      return Optional.of("the database already has a recovery link, which cannot be replaced");
    }
    if (!AgreementKey.isUsable(addition.key().point())) {
      return Optional.of("the X25519 key of the recovery link cannot be used for encryption");
    }
    if (addition.proof().isPresent()) {
      byte[] message = signedBytes(database, addition.key());
      return oneTimeKeyOf(author)
              .filter(key -> key.verifies(message, addition.proof().orElseThrow()))
              .isPresent()
          ? Optional.empty()
          : Optional.of("not signed by the one-time key of the first device");
    }
    for (PublicKey owner : before.ownerDevices()) {
      if (Authorization.find(before, owner, Role.OWNER).orElseThrow().isSeniorTo(author)) {
        return Optional.of(
            "only the most senior owner device can add a recovery link; use that device, or remove"
                + " the senior devices if they are lost");
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the device that has added a void recovery key, if a viewer must report that key. A
   * device reports its own key until it has recovered with the valid key. Admin devices report any
   * key while the database has none. An addition that follows the void key ends the reports.
   */
  public static Optional<PublicKey> findAuthorOfVoidKey(MemberLog log, PublicKey viewer) {
    for (EntryNode node : log.recoveryKeyAdditions()) {
      MemberState now = log.now();
      PublicKey author = node.authorization().orElseThrow().device();
      PublicKey key = ((Entry.AddRecoveryKey) node.entry()).key().key();
      Recovery valid = now.recovery().orElse(null);
      if (valid == null
          ? author.equals(viewer) || now.role(viewer).filter(Role::mayInvite).isPresent()
          : author.equals(viewer)
              && !valid.key().key().equals(key)
              && Recovery.rankOf(now, viewer) == 0
              && !node.isAmongAncestorsOf(Stream.of(valid.origin()))) {
        return Optional.of(author);
      }
    }
    return Optional.empty();
  }
}
