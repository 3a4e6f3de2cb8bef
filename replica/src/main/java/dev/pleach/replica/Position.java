package dev.pleach.replica;

import dev.pleach.dag.Hex;
import java.util.Arrays;

/**
 * A position in the change feed of a scope, from which reading can resume. An application can
 * persist a position, for example with {@link Replica#putState}.
 *
 * <p>A position is only valid for the store that issued it. After the store was restored from a
 * backup, resume at {@link #START}, because data derived from the feed may be newer than the store.
 */
public final class Position {
  /** The position before all changes. */
  public static final Position START = new Position(new byte[0]);

  /** The maximum size of an encoded position, in bytes. */
  private static final int BYTES_MAX = 64;

  private final byte[] bytes;

  private Position(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Decodes a position that {@link #bytes} has encoded.
   *
   * @throws IllegalArgumentException if the array is too long
   */
  public static Position of(byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "a position has up to " + BYTES_MAX + " bytes, got " + bytes.length);
    }
    return new Position(bytes.clone());
  }

  /** Returns the encoded position, which has at most 64 bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Position position && Arrays.equals(bytes, position.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "Position(" + Hex.format(bytes) + ")";
  }
}
