package dev.pleach.dag.sketch;

import dev.pleach.dag.InternalApi;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Computes SipHash-2-4 with 64 or 128 bits of output, a keyed hash for input that untrusted peers
 * choose. See Aumasson and Bernstein, "SipHash: a fast short-input PRF", 2012. The 128-bit form
 * follows the authors' reference code.
 *
 * @hidden
 */
@InternalApi
public final class SipHash {
  /** The length of a key, in bytes. */
  public static final int KEY_BYTES = 16;

  private long v0;
  private long v1;
  private long v2;
  private long v3;

  private SipHash(long k0, long k1) {
    v0 = k0 ^ 0x736f6d6570736575L;
    v1 = k1 ^ 0x646f72616e646f6dL;
    v2 = k0 ^ 0x6c7967656e657261L;
    v3 = k1 ^ 0x7465646279746573L;
  }

  private static SipHash keyed(byte[] key) {
    if (key.length != KEY_BYTES) {
      throw new IllegalArgumentException("a SipHash key has 16 bytes, got " + key.length);
    }
    ByteBuffer words = ByteBuffer.wrap(key).order(ByteOrder.LITTLE_ENDIAN);
    return new SipHash(words.getLong(), words.getLong());
  }

  /**
   * Returns the 64-bit hash. The reference implementation prints this value in little-endian order.
   *
   * @throws IllegalArgumentException if the key does not have 16 bytes
   */
  public static long hash64(byte[] key, byte[] input) {
    SipHash state = keyed(key);
    state.absorb(input);
    return state.finish(0xff);
  }

  /**
   * Returns the 128-bit hash as the 16 bytes that the reference implementation prints.
   *
   * @throws IllegalArgumentException if the key does not have 16 bytes
   */
  public static byte[] hash128(byte[] key, byte[] input) {
    SipHash state = keyed(key);
    state.v1 ^= 0xee;
    state.absorb(input);
    long first = state.finish(0xee);
    state.v1 ^= 0xdd;
    state.rounds(4);
    long second = state.v0 ^ state.v1 ^ state.v2 ^ state.v3;
    return ByteBuffer.allocate(16)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(first)
        .putLong(second)
        .array();
  }

  /**
   * Returns the 64-bit hash of two full words and a final word, given as {@link #hash64} would read
   * them. This method allocates no arrays or buffers, because a sketch hashes millions of items.
   */
  static long hashWords(long k0, long k1, long first, long second, long last) {
    SipHash state = new SipHash(k0, k1);
    state.absorbWord(first);
    state.absorbWord(second);
    state.absorbWord(last);
    return state.finish(0xff);
  }

  /**
   * A 128-bit hash, in the byte order that the reference implementation prints.
   *
   * @param first the first 8 bytes, little-endian
   * @param second the last 8 bytes, little-endian
   * @hidden
   */
  @InternalApi
  public record Output(long first, long second) {}

  /**
   * Computes 128-bit hashes of 16-byte inputs under one key. This class allocates no arrays or
   * buffers, because the digest over a set of documents computes such a hash whenever a document
   * changes.
   *
   * @hidden
   */
  @InternalApi
  public static final class Of16Bytes {
    private static final long LENGTH = 16L << 56;

    private final long k0;
    private final long k1;

    /**
     * Creates an instance for a key.
     *
     * @throws IllegalArgumentException if the key does not have 16 bytes
     */
    public Of16Bytes(byte[] key) {
      if (key.length != KEY_BYTES) {
        throw new IllegalArgumentException("a SipHash key has 16 bytes, got " + key.length);
      }
      ByteBuffer words = ByteBuffer.wrap(key).order(ByteOrder.LITTLE_ENDIAN);
      k0 = words.getLong();
      k1 = words.getLong();
    }

    /** Returns the hash of 16 bytes, given as two little-endian words. */
    public Output hash(long first, long second) {
      SipHash state = new SipHash(k0, k1);
      state.v1 ^= 0xee;
      state.absorbWord(first);
      state.absorbWord(second);
      state.absorbWord(LENGTH);
      long left = state.finish(0xee);
      state.v1 ^= 0xdd;
      state.rounds(4);
      return new Output(left, state.v0 ^ state.v1 ^ state.v2 ^ state.v3);
    }
  }

  private void absorb(byte[] input) {
    ByteBuffer words = ByteBuffer.wrap(input).order(ByteOrder.LITTLE_ENDIAN);
    while (words.remaining() >= Long.BYTES) {
      absorbWord(words.getLong());
    }
    long last = (long) input.length << 56;
    for (int shift = 0; words.hasRemaining(); shift += 8) {
      last |= (words.get() & 0xffL) << shift;
    }
    absorbWord(last);
  }

  private void absorbWord(long word) {
    v3 ^= word;
    rounds(2);
    v0 ^= word;
  }

  private long finish(int mark) {
    v2 ^= mark;
    rounds(4);
    return v0 ^ v1 ^ v2 ^ v3;
  }

  private void rounds(int count) {
    for (int i = 0; i < count; i++) {
      v0 += v1;
      v1 = Long.rotateLeft(v1, 13) ^ v0;
      v0 = Long.rotateLeft(v0, 32);
      v2 += v3;
      v3 = Long.rotateLeft(v3, 16) ^ v2;
      v0 += v3;
      v3 = Long.rotateLeft(v3, 21) ^ v0;
      v2 += v1;
      v1 = Long.rotateLeft(v1, 17) ^ v2;
      v2 = Long.rotateLeft(v2, 32);
    }
  }
}
