package dev.pleach.dag;

/** Bytes as hexadecimal digits, two for each. Android 13 has no {@code java.util.HexFormat}. */
public final class Hex {
  private Hex() {}

  /** Returns the digits, in lower case. */
  public static String format(byte[] bytes) {
    char[] digits = new char[2 * bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      digits[2 * i] = Character.forDigit(bytes[i] >> 4 & 15, 16);
      digits[2 * i + 1] = Character.forDigit(bytes[i] & 15, 16);
    }
    return new String(digits);
  }

  /**
   * Returns the bytes of digits in either case.
   *
   * @throws IllegalArgumentException for anything but an even number of digits; the message does
   *     not repeat them, since they may be a key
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

  private static int digit(String digits, int at) {
    char letter = digits.charAt(at);
    int digit = letter <= 'f' ? Character.digit(letter, 16) : -1; // other scripts have digits too
    if (digit < 0) {
      throw new IllegalArgumentException("no hexadecimal digit at position " + at);
    }
    return digit;
  }
}
