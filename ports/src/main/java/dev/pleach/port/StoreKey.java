package dev.pleach.port;

import dev.pleach.dag.Hex;
import java.util.regex.Pattern;

/**
 * The secret key with which a store encrypts its data, which consists of 32 random bytes. The key
 * never appears in a message.
 *
 * @param hex the bytes as 64 lower-case hexadecimal digits, which is the form used in {@link
 *     Settings}
 */
public record StoreKey(String hex) {
  private static final Pattern HEX = Pattern.compile("[0-9a-f]{64}");

  /** Validates the format. */
  public StoreKey {
    if (!HEX.matcher(hex).matches()) {
      throw new IllegalArgumentException("the key of a store has 64 lower-case hexadecimal digits");
    }
  }

  /**
   * Returns the key with the given bytes.
   *
   * @throws IllegalArgumentException if there are not exactly 32 bytes
   */
  public static StoreKey of(byte[] bytes) {
    return new StoreKey(Hex.format(bytes));
  }

  /** Returns a copy of the 32 bytes. */
  public byte[] bytes() {
    return Hex.parse(hex);
  }

  /** Returns a constant string that does not reveal the key. */
  @Override
  public String toString() {
    return "StoreKey";
  }
}
