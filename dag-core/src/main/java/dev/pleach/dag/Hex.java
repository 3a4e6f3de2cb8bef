package dev.pleach.dag;

/**
 * Converts between bytes and hexadecimal strings with two digits per byte. This class exists
 * because Android 13 has no {@code java.util.HexFormat}.
 */
public final class Hex {
  private Hex() {}

  /** Returns the bytes as lower-case hexadecimal digits. */
  public static String format(byte[] bytes) {
    char[] digits = new char[2 * bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      digits[2 * i] = Character.forDigit(bytes[i] >> 4 & 15, 16);
      digits[2 * i + 1] = Character.forDigit(bytes[i] & 15, 16);
    }
    return new String(digits);
  }

  /**
   * Parses hexadecimal digits in upper or lower case.
   *
   * @throws IllegalArgumentException if the string is not an even number of hexadecimal digits. The
   *     message does not include the string, which may be a key.
   */
  public static byte[] parse(String digits) {
    if (digits.length() % 2 != 0) {
      throw new IllegalArgumentException("odd number of hexadecimal digits: " + digits.length());
    }
    byte[] bytes = new byte[digits.length() / 2];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (digit(digits, 2 * i) << 4 | digit(digits, 2 * i + 1));
    }
    return bytes;
  }

  private static int digit(String digits, int index) {
    char character = digits.charAt(index);
    int digit = character <= 'f' ? Character.digit(character, 16) : -1; // only ASCII digits
    if (digit < 0) {
      throw new IllegalArgumentException("no hexadecimal digit at position " + index);
    }
    return digit;
  }
}
