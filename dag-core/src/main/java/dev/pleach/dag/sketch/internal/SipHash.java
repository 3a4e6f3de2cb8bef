package dev.pleach.dag.sketch.internal;

import org.bouncycastle.crypto.Mac;
import org.bouncycastle.crypto.macs.SipHash128;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.util.Pack;

/**
 * Computes SipHash-2-4 with 64 or 128 bits of output, a keyed hash for input that untrusted peers
 * choose. See Aumasson and Bernstein, "SipHash: a fast short-input PRF", 2012. The 128-bit form
 * follows the authors' reference code.
 *
 * <p>Thread-safe, because each call uses a new instance of Bouncy Castle's implementation.
 */
public final class SipHash {
  /** The length of a key, in bytes. */
  public static final int KEY_BYTES = 16;

  private SipHash() {}

  /**
   * Returns the 64-bit hash. The reference implementation prints this value in little-endian order.
   *
   * @throws IllegalArgumentException if the key does not have 16 bytes
   */
  public static long hash64(byte[] key, byte[] input) {
    return Pack.littleEndianToLong(
        compute(new org.bouncycastle.crypto.macs.SipHash(), toParameter(key), input), 0);
  }

  /**
   * Returns the 128-bit hash as the 16 bytes that the reference implementation prints.
   *
   * @throws IllegalArgumentException if the key does not have 16 bytes
   */
  public static byte[] hash128(byte[] key, byte[] input) {
    return compute(new SipHash128(), toParameter(key), input);
  }

  /**
   * A 128-bit hash, in the byte order that the reference implementation prints.
   *
   * @param first the first 8 bytes, little-endian
   * @param second the last 8 bytes, little-endian
   */
  public record Output(long first, long second) {}

  /** Computes 128-bit hashes of 16-byte inputs under one key. Thread-safe. */
  public static final class Of16Bytes {
    private final KeyParameter key;

    /**
     * Creates an instance for a key.
     *
     * @throws IllegalArgumentException if the key does not have 16 bytes
     */
    public Of16Bytes(byte[] key) {
      this.key = toParameter(key);
    }

    /** Returns the hash of 16 bytes, given as two little-endian words. */
    public Output hash(long first, long second) {
      byte[] input = Pack.longToLittleEndian(new long[] {first, second});
      byte[] hash = compute(new SipHash128(), key, input);
      return new Output(
          Pack.littleEndianToLong(hash, 0), Pack.littleEndianToLong(hash, Long.BYTES));
    }
  }

  private static KeyParameter toParameter(byte[] key) {
    if (key.length != KEY_BYTES) {
      throw new IllegalArgumentException("a SipHash key has 16 bytes, got " + key.length);
    }
    return new KeyParameter(key);
  }

  private static byte[] compute(Mac mac, KeyParameter key, byte[] input) {
    mac.init(key);
    mac.update(input, 0, input.length);
    byte[] hash = new byte[mac.getMacSize()];
    mac.doFinal(hash, 0);
    return hash;
  }
}
