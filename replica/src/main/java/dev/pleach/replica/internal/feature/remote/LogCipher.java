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
 * 00, so data that was written unencrypted is read unchanged. An encrypted record has the byte 01
 * in front of this format, except for records of level 1.
 */
final class LogCipher {
  private static final int NONCE_BYTES = SealingKey.NONCE_BYTES;

  /** The number of bytes that encryption adds. */
  static final int OVERHEAD_BYTES = 1 + NONCE_BYTES + SealingKey.TAG_BYTES;

  private static final byte RECORD_MARKER = 1;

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

  byte[] encryptRecord(byte[] plain) {
    if (isPublic) {
      return plain;
    }
    byte[] encrypted = encrypt(plain);
    return ByteBuffer.allocate(1 + encrypted.length).put(RECORD_MARKER).put(encrypted).array();
  }

  /**
   * Decrypts a record or a content object.
   *
   * @throws MalformedException if the data was modified, or was not encrypted with this scope's key
   */
  byte[] decrypt(byte[] bytes) {
    int start = bytes.length > 0 && bytes[0] == RECORD_MARKER ? 1 : 0;
    if (bytes.length == start || bytes[start] != 0) {
      return bytes;
    }
    if (bytes.length < start + OVERHEAD_BYTES) {
      throw new MalformedException("it is truncated");
    }
    int nonceEnd = start + 1 + NONCE_BYTES;
    byte[] nonce = Arrays.copyOfRange(bytes, start + 1, nonceEnd);
    return key.open(nonce, Arrays.copyOfRange(bytes, nonceEnd, bytes.length))
        .orElseThrow(() -> new MalformedException("it was changed, or is not for this database"));
  }
}
