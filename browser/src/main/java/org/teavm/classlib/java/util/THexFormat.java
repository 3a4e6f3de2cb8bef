package org.teavm.classlib.java.util;

/** Implements the part of {@code HexFormat} that Pleach uses. */
public final class THexFormat {
  private static final THexFormat PLAIN = new THexFormat();

  private THexFormat() {}

  public static THexFormat of() {
    return PLAIN;
  }

  public String formatHex(byte[] bytes) {
    return formatHex(bytes, 0, bytes.length);
  }

  public String formatHex(byte[] bytes, int from, int to) {
    char[] out = new char[2 * (to - from)];
    for (int i = from, j = 0; i < to; i++) {
      out[j++] = Character.forDigit((bytes[i] >> 4) & 15, 16);
      out[j++] = Character.forDigit(bytes[i] & 15, 16);
    }
    return new String(out);
  }

  public byte[] parseHex(CharSequence text) {
    if (text.length() % 2 != 0)
      throw new IllegalArgumentException("odd number of digits: " + text.length());
    byte[] out = new byte[text.length() / 2];
    for (int i = 0; i < out.length; i++) {
      int high = Character.digit(text.charAt(2 * i), 16);
      int low = Character.digit(text.charAt(2 * i + 1), 16);
      if (high < 0 || low < 0)
        throw new IllegalArgumentException("not a hexadecimal digit at " + 2 * i);
      out[i] = (byte) (high << 4 | low);
    }
    return out;
  }
}
