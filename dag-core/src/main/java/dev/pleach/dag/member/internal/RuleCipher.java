package dev.pleach.dag.member.internal;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.internal.Hmac;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Encrypts the rules of a collection for the readers of that collection, because non-members can
 * read the member log.
 */
public final class RuleCipher {
  private RuleCipher() {}

  /** Returns the id of the key, followed by the ciphertext. */
  public static byte[] encrypt(ContentKey key, ScopeId scope, byte[] plaintext) {
    byte[] ciphertext = cipher(key).encrypt(scope.bytes(), plaintext);
    return ByteBuffer.allocate(ContentKey.ID_BYTES + ciphertext.length)
        .putInt(key.id())
        .put(ciphertext)
        .array();
  }

  /** Returns the plaintext, or empty if no key decrypts the bytes. */
  public static Optional<byte[]> decrypt(Keyring keys, ScopeId scope, byte[] encrypted) {
    if (encrypted.length < ContentKey.ID_BYTES) {
      return Optional.empty();
    }
    return keys.keys(scope, ByteBuffer.wrap(encrypted).getInt()).stream()
        .flatMap(key -> cipher(key).decrypt(scope.bytes(), encrypted, ContentKey.ID_BYTES).stream())
        .findFirst();
  }

  private static SivCipher cipher(ContentKey key) {
    return new SivCipher(Hmac.derive(key.secret(), "pleach rules 1"));
  }
}
