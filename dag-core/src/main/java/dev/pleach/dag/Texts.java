package dev.pleach.dag;

import com.google.common.base.Utf8;

/** What the UTF-8 bytes of texts would be like, without encoding them. */
final class Texts {
  private Texts() {}

  /**
   * Returns the number of bytes. Guava's does the same, through an interface that takes most of its
   * time until the JVM's last compiler has seen it.
   *
   * @param what names the text in the exception
   * @throws IllegalArgumentException if it has an unpaired surrogate
   */
  static int utf8Length(String what, String text) {
    int units = text.length();
    for (int i = 0; i < units; i++) {
      if (text.charAt(i) >= 0x80) {
        return lengthBeyondAscii(what, text);
      }
    }
    return units;
  }

  private static int lengthBeyondAscii(String what, String text) {
    try {
      return Utf8.encodedLength(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(what + " has an unpaired surrogate", e);
    }
  }

  /** Compares by the length of the bytes, then by the bytes. */
  static int compareKeys(String left, String right) {
    int byLength = Integer.compare(utf8Length("key", left), utf8Length("key", right));
    return byLength != 0 ? byLength : compareCodePoints(left, right);
  }

  /** Compares texts of equally many bytes. */
  static int compareCodePoints(String left, String right) {
    int units = Math.min(left.length(), right.length());
    for (int i = 0; i < units; i++) {
      if (left.charAt(i) != right.charAt(i)) {
        return compareUnits(left.charAt(i), right.charAt(i));
      }
    }
    return 0;
  }

  /**
   * The order of UTF-8 bytes is that of code points. UTF-16 units differ from it in one point:
   * surrogates stand for the greatest code points and are not the greatest units.
   */
  private static int compareUnits(char left, char right) {
    boolean leftIsHigh = Character.isSurrogate(left);
    return leftIsHigh != Character.isSurrogate(right)
        ? (leftIsHigh ? 1 : -1)
        : Character.compare(left, right);
  }
}
