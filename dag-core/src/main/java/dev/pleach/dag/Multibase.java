package dev.pleach.dag;

import com.google.common.base.Ascii;
import com.google.common.io.BaseEncoding;

/**
 * Encodes and decodes the bases used in addresses and CIDs: base16, base32 (RFC 4648, lower case,
 * no padding) and base58btc. Base36 can only be decoded. Input is limited to {@link
 * #TEXT_CHARS_MAX} characters, because decoding base36 and base58 takes quadratic time.
 *
 * @see <a href="https://github.com/multiformats/multibase">Multibase</a>
 */
public final class Multibase {
  /** The maximum length of an input string, in characters. */
  public static final int TEXT_CHARS_MAX = 1_024;

  private static final BaseEncoding BASE32 = BaseEncoding.base32().lowerCase().omitPadding();
  private static final BaseEncoding BASE16 = BaseEncoding.base16().lowerCase();
  private static final String BASE36 = "0123456789abcdefghijklmnopqrstuvwxyz";
  private static final String BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";

  private Multibase() {}

  /** Encodes bytes as lower-case base32, without padding and without the multibase prefix. */
  public static String base32(byte[] bytes) {
    return BASE32.encode(bytes);
  }

  /**
   * Decodes the output of {@link #base32}.
   *
   * @throws IllegalArgumentException if a character is not in the alphabet or the trailing bits are
   *     not zero
   */
  public static byte[] parseBase32(String text) {
    return parseCanonical(BASE32, "base32", text);
  }

  /** Encodes bytes as lower-case hexadecimal digits, without the multibase prefix. */
  public static String base16(byte[] bytes) {
    return BASE16.encode(bytes);
  }

  /**
   * Decodes the output of {@link #base16}.
   *
   * @throws IllegalArgumentException if a character is not in the alphabet or the length is odd
   */
  public static byte[] parseBase16(String text) {
    return parseCanonical(BASE16, "base16", text);
  }

  /** Encodes bytes as base58btc, without the multibase prefix. */
  public static String base58(byte[] bytes) {
    int zeros = countLeadingZeros(bytes);
    byte[] number = bytes.clone();
    StringBuilder reversed = new StringBuilder();
    for (int from = zeros; from < number.length; ) {
      reversed.append(BASE58.charAt(divide(number, from, 256, 58)));
      if (number[from] == 0) {
        from++;
      }
    }
    return "1".repeat(zeros) + reversed.reverse();
  }

  /**
   * Decodes the output of {@link #base58}.
   *
   * @throws IllegalArgumentException if a character is not in the alphabet or the string is too
   *     long
   */
  public static byte[] parseBase58(String text) {
    return parseNumber(BASE58, "base58btc", text);
  }

  /**
   * Decodes a number written in the given alphabet. Each leading zero digit becomes one leading
   * zero byte.
   */
  private static byte[] parseNumber(String alphabet, String name, String text) {
    checkLength(name, text);
    byte[] digits = new byte[text.length()];
    for (int i = 0; i < digits.length; i++) {
      int digit = alphabet.indexOf(text.charAt(i));
      if (digit < 0) {
        throw invalidEncoding(name, text);
      }
      digits[i] = (byte) digit;
    }
    int zeros = countLeadingZeros(digits);
    byte[] bytes = new byte[digits.length];
    int offset = bytes.length;
    for (int from = zeros; from < digits.length; ) {
      bytes[--offset] = (byte) divide(digits, from, alphabet.length(), 256);
      if (digits[from] == 0) {
        from++;
      }
    }
    while (offset < bytes.length && bytes[offset] == 0) {
      offset++;
    }
    byte[] result = new byte[zeros + bytes.length - offset];
    System.arraycopy(bytes, offset, result, zeros, bytes.length - offset);
    return result;
  }

  /**
   * Decodes a string with a multibase prefix: {@code f} or {@code F} for base16, {@code b} or
   * {@code B} for base32 without padding, {@code k} or {@code K} for base36, and {@code z} for
   * base58btc. As the multibase registry requires, the first three bases are case-insensitive,
   * regardless of the case of the prefix. This class only writes lower case.
   *
   * @throws IllegalArgumentException if the prefix is not one of these or the string is not valid
   *     in that base
   */
  public static byte[] parse(String text) {
    checkLength("multibase", text);
    if (text.isEmpty()) {
      throw new IllegalArgumentException("multibase text is empty");
    }
    String rest = text.substring(1);
    return switch (text.charAt(0)) {
      case 'f', 'F' -> parseBase16(Ascii.toLowerCase(rest));
      case 'b', 'B' -> parseBase32(Ascii.toLowerCase(rest));
      case 'k', 'K' -> parseNumber(BASE36, "base36", Ascii.toLowerCase(rest));
      case 'z' -> parseBase58(rest);
      default ->
          throw new IllegalArgumentException(
              "unknown multibase '"
                  + text.charAt(0)
                  + "'; known: f (base16), b (base32), k (base36), z (base58btc)");
    };
  }

  /** Truncates untrusted input for use in an error message. */
  static String excerpt(String text) {
    return text.length() <= 80 ? text : text.substring(0, 80) + "…";
  }

  private static byte[] parseCanonical(BaseEncoding base, String name, String text) {
    checkLength(name, text);
    byte[] bytes;
    try {
      bytes = base.decode(text);
    } catch (IllegalArgumentException _) {
      throw invalidEncoding(name, text);
    }
    if (!base.encode(bytes).equals(text)) {
      throw invalidEncoding(name, text);
    }
    return bytes;
  }

  private static IllegalArgumentException invalidEncoding(String base, String text) {
    return new IllegalArgumentException("not " + base + ": '" + excerpt(text) + "'");
  }

  private static void checkLength(String base, String text) {
    if (text.length() > TEXT_CHARS_MAX) {
      throw new IllegalArgumentException(
          base
              + " text of "
              + text.length()
              + " characters; at most "
              + TEXT_CHARS_MAX
              + " are allowed");
    }
  }

  private static int countLeadingZeros(byte[] bytes) {
    int zeros = 0;
    while (zeros < bytes.length && bytes[zeros] == 0) {
      zeros++;
    }
    return zeros;
  }

  /** Divides the number in place, digit by digit, and returns the remainder. */
  private static int divide(byte[] number, int from, int base, int divisor) {
    int remainder = 0;
    for (int i = from; i < number.length; i++) {
      int value = remainder * base + (number[i] & 0xff);
      number[i] = (byte) (value / divisor);
      remainder = value % divisor;
    }
    return remainder;
  }
}
