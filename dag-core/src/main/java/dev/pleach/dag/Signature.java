package dev.pleach.dag;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An Ed25519 signature of 64 bytes (RFC 8032). Immutable. */
public final class Signature {
  /** The length of a signature, in bytes. */
  public static final int BYTES = 64;

  private final byte[] bytes;

  private Signature(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Creates a signature from a copy of 64 bytes.
   *
   * @throws IllegalArgumentException if the length is not exactly 64
   */
  public static Signature of(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException("a signature has 64 bytes, got " + bytes.length);
    }
    return new Signature(Bytes.copy(bytes));
  }

  /** Returns a copy of the 64 bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  byte[] raw() {
    return bytes;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Signature that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "Signature(" + Long.toHexString(Bytes.int64(bytes, 0)) + ")";
  }
}
