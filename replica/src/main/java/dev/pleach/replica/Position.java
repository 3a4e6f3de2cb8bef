package dev.pleach.replica;

import dev.pleach.dag.Hex;
import java.util.Arrays;

/**
 * A place in the changes of a scope, to be remembered and gone on from, for instance by {@link
 * Replica#putState}. It means something to the store that it came from alone. Once that was
 * restored from a backup, begin at {@link #START}: what was built from its changes may be ahead of
 * it.
 */
public final class Position {
  /** Before everything. */
  public static final Position START = new Position(new byte[0]);

  /** Longest form. */
  private static final int BYTES_MAX = 64;

  private final byte[] bytes;

  private Position(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Returns the position that {@link #bytes} wrote.
   *
   * @throws IllegalArgumentException if these are too many bytes
   */
  public static Position of(byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "a position has up to " + BYTES_MAX + " bytes, got " + bytes.length);
    }
    return new Position(bytes.clone());
  }

  /** Returns it as bytes to be kept: at most 64. */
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
