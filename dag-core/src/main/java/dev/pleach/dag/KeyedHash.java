package dev.pleach.dag;

import java.security.MessageDigest;
import java.util.Arrays;

/**
 * HMAC-SHA-256 under a key that is used for many short messages. The padded key is hashed once, as
 * RFC 2104, 4 suggests, which halves the work; the JDK's {@code Mac} hashes it for each message.
 * Safe for use by several threads.
 */
final class KeyedHash {
  private static final int BLOCK_BYTES = 64;

  private final byte[] key;
  private final MessageDigest inner;
  private final MessageDigest outer;

  /** Takes a key of up to 64 bytes, which must not change. */
  KeyedHash(byte[] key) {
    this.key = key;
    inner = begun(key, 0x36);
    outer = begun(key, 0x5c);
  }

  private static MessageDigest begun(byte[] key, int pad) {
    byte[] block = Arrays.copyOf(key, BLOCK_BYTES);
    for (int i = 0; i < block.length; i++) {
      block[i] ^= (byte) pad;
    }
    MessageDigest digest = Hashing.newSha256();
    digest.update(block);
    return digest;
  }

  /** Returns the 32 bytes for one part followed by another. */
  byte[] of(byte[] first, byte[] second) {
    try {
      MessageDigest own = (MessageDigest) inner.clone();
      own.update(first);
      own.update(second);
      MessageDigest last = (MessageDigest) outer.clone();
      last.update(own.digest());
      return last.digest();
    } catch (CloneNotSupportedException e) {
      return Hashing.hmacSha256(key, first, second);
    }
  }
}
