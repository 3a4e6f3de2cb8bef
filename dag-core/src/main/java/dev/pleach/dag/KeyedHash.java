package dev.pleach.dag;

import java.security.MessageDigest;
import java.util.Arrays;

/**
 * Computes HMAC-SHA-256 for many short messages under the same key. The padded key is hashed only
 * once, as RFC 2104, section 4, suggests, which halves the work. The JDK's {@code Mac} hashes the
 * padded key for each message.
 *
 * <p>Thread-safe.
 */
final class KeyedHash {
  static final int BLOCK_BYTES = 64;
  private static final int INNER_PAD = 0x36;
  private static final int OUTER_PAD = 0x5c;

  private final byte[] key;
  private final MessageDigest inner;
  private final MessageDigest outer;

  /**
   * Creates an instance for a key of up to 64 bytes. The caller must not modify the key afterwards.
   */
  KeyedHash(byte[] key) {
    this.key = key;
    inner = digestWithPaddedKey(key, INNER_PAD);
    outer = digestWithPaddedKey(key, OUTER_PAD);
  }

  /**
   * Returns the HMAC of the concatenated parts under a key of up to 64 bytes. This method avoids
   * the search of the security providers that each new {@code Mac} needs.
   */
  static byte[] computeOnce(byte[] key, byte[]... parts) {
    byte[] innerHash = Hashing.digest(digestWithPaddedKey(key, INNER_PAD), parts);
    return digestWithPaddedKey(key, OUTER_PAD).digest(innerHash);
  }

  private static MessageDigest digestWithPaddedKey(byte[] key, int pad) {
    byte[] block = Arrays.copyOf(key, BLOCK_BYTES);
    for (int i = 0; i < block.length; i++) {
      block[i] ^= (byte) pad;
    }
    MessageDigest digest = Hashing.newSha256();
    digest.update(block);
    return digest;
  }

  /** Returns the 32-byte HMAC of the concatenation of the two parts. */
  byte[] compute(byte[] first, byte[] second) {
    try {
      MessageDigest innerCopy = (MessageDigest) inner.clone();
      innerCopy.update(first);
      innerCopy.update(second);
      MessageDigest outerCopy = (MessageDigest) outer.clone();
      outerCopy.update(innerCopy.digest());
      return outerCopy.digest();
    } catch (CloneNotSupportedException e) {
      return computeOnce(key, first, second);
    }
  }
}
