package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SealingKey;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.port.Entropy;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encrypts the data in remote storages, to protect it from anyone who can read the storage but does
 * not know the scope's secret. The format is the byte 00, a random nonce (12 bytes), and the
 * ciphertext of ChaCha20-Poly1305 (RFC 8439). No plaintext message of a log begins with the byte
 * 00, so data that was written unencrypted is read unchanged.
 */
final class LogCipher {
  private static final int NONCE_BYTES = SealingKey.NONCE_BYTES;

  /** The number of bytes that encryption adds. */
  static final int OVERHEAD_BYTES = 1 + NONCE_BYTES + SealingKey.TAG_BYTES;

  private final SealingKey key;
  private final Entropy entropy;
  private final boolean isPublic;

  /**
   * Creates the cipher of a scope.
   *
   * @param isPublic true to write unencrypted data that everyone can read
   */
  LogCipher(ScopeSecret secret, Entropy entropy, boolean isPublic) {
    this.key = SealingKey.of(secret.storageKey());
    this.entropy = entropy;
    this.isPublic = isPublic;
  }

  byte[] encrypt(byte[] plain) {
    if (isPublic) {
      return plain;
    }
    byte[] nonce = new byte[NONCE_BYTES];
    entropy.fill(nonce);
    byte[] ciphertext = key.seal(nonce, plain);
    return ByteBuffer.allocate(1 + NONCE_BYTES + ciphertext.length)
        .put((byte) 0)
        .put(nonce)
        .put(ciphertext)
        .array();
  }

  /**
   * Decrypts stored data.
   *
   * @throws MalformedException if the data was modified, or was not encrypted with this scope's key
   */
  byte[] decrypt(byte[] bytes) {
    if (bytes.length == 0 || bytes[0] != 0) {
      return bytes;
    }
    if (bytes.length < OVERHEAD_BYTES) {
      throw new MalformedException("it is truncated");
    }
    byte[] nonce = Arrays.copyOfRange(bytes, 1, 1 + NONCE_BYTES);
    return key.open(nonce, Arrays.copyOfRange(bytes, 1 + NONCE_BYTES, bytes.length))
        .orElseThrow(() -> new MalformedException("it was changed, or is not for this database"));
  }
}
