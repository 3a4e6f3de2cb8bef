package dev.pleach.dag.sketch.internal;

import java.util.Arrays;
import org.bouncycastle.util.Pack;

/**
 * The key of a sketch, which determines the hash of each item and thus the symbols that contain the
 * item. Without the key, an attacker cannot choose items that make a sketch hard to decode.
 */
public final class SketchKey {
  private final byte[] bytes;

  private SketchKey(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Creates a key from 16 bytes.
   *
   * @throws IllegalArgumentException if the length is not exactly 16
   */
  public static SketchKey of(byte[] bytes) {
    if (bytes.length != SipHash.KEY_BYTES) {
      throw new IllegalArgumentException("a sketch key has 16 bytes, got " + bytes.length);
    }
    return new SketchKey(bytes.clone());
  }

  /** Returns the hash H of an item, which is the 64-bit SipHash-2-4 of its bytes. */
  public long hash(SketchKind kind, SketchItem item) {
    byte[] input = new byte[kind.itemBytes()];
    Pack.longToBigEndian(item.first(), input, 0);
    Pack.longToBigEndian(item.second(), input, Long.BYTES);
    if (kind == SketchKind.TIPS) {
      Pack.intToBigEndian(item.third(), input, 2 * Long.BYTES);
    }
    return SipHash.hash64(bytes, input);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SketchKey key && Arrays.equals(key.bytes, bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Returns a constant string that does not reveal the key, which may be secret. */
  @Override
  public String toString() {
    return "SketchKey";
  }
}
