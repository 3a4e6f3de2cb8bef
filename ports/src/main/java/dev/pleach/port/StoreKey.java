package dev.pleach.port;

import dev.pleach.dag.Hex;
import java.util.regex.Pattern;

/**
 * The secret with which a store encrypts what it writes: 32 random bytes. It appears in no message.
 *
 * @param hex the bytes as 64 lower-case hexadecimal digits, the form in which {@link Settings}
 *     carry it
 */
public record StoreKey(String hex) {
  private static final Pattern HEX = Pattern.compile("[0-9a-f]{64}");

  /** Checks the form. */
  public StoreKey {
    if (!HEX.matcher(hex).matches()) {
      throw new IllegalArgumentException("the key of a store has 64 lower-case hexadecimal digits");
    }
  }

  /**
   * Returns the key of these bytes.
   *
   * @throws IllegalArgumentException if there are not exactly 32
   */
  public static StoreKey of(byte[] bytes) {
    return new StoreKey(Hex.format(bytes));
  }

  /** Returns a fresh copy of the 32 bytes. */
  public byte[] bytes() {
    return Hex.parse(hex);
  }

  /** Says nothing of the key. */
  @Override
  public String toString() {
    return "StoreKey";
  }
}
