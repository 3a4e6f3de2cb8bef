package dev.pleach.browser.instead.com.google.common.io;

/**
 * Encodes and decodes base16 and base32 (RFC 4648), in lower case and without padding, as Pleach
 * uses them.
 */
public final class BaseEncoding {
  private static final BaseEncoding BASE16 = new BaseEncoding("0123456789abcdef", 4);
  private static final BaseEncoding BASE32 =
      new BaseEncoding("abcdefghijklmnopqrstuvwxyz234567", 5);

  private final String digits;
  private final int bits;

  private BaseEncoding(String digits, int bits) {
    this.digits = digits;
    this.bits = bits;
  }

  public static BaseEncoding base16() {
    return BASE16;
  }

  public static BaseEncoding base32() {
    return BASE32;
  }

  public BaseEncoding lowerCase() {
    return this;
  }

  public BaseEncoding omitPadding() {
    return this;
  }

  public String encode(byte[] bytes) {
    StringBuilder text = new StringBuilder((8 * bytes.length + bits - 1) / bits);
    int rest = 0;
    int restBits = 0;
    for (byte one : bytes) {
      rest = rest << 8 | one & 0xff;
      restBits += 8;
      while (restBits >= bits) {
        restBits -= bits;
        text.append(digits.charAt(rest >>> restBits));
        rest &= (1 << restBits) - 1;
      }
    }
    return restBits == 0
        ? text.toString()
        : text.append(digits.charAt(rest << bits - restBits)).toString();
  }

  /**
   * Decodes a string. A non-canonical string is not rejected, but encoding the result yields a
   * different string.
   */
  public byte[] decode(CharSequence text) {
    byte[] bytes = new byte[text.length() * bits / 8];
    int rest = 0;
    int restBits = 0;
    int at = 0;
    for (int i = 0; i < text.length(); i++) {
      int digit = digits.indexOf(text.charAt(i));
      if (digit < 0) {
        throw new IllegalArgumentException("not a valid digit: " + text.charAt(i));
      }
      rest = rest << bits | digit;
      restBits += bits;
      if (restBits >= 8) {
        restBits -= 8;
        bytes[at++] = (byte) (rest >>> restBits);
        rest &= (1 << restBits) - 1;
      }
    }
    return bytes;
  }
}
