package dev.pleach.dag;

import com.google.common.base.Utf8;

/** Computes the UTF-8 length and UTF-8 byte order of strings without encoding them. */
final class Utf8Strings {
  private Utf8Strings() {}

  /**
   * Returns the length of the string in UTF-8 bytes. Guava's method does the same, but calls
   * through an interface, which takes most of the time until the JVM's top-tier compiler has
   * compiled the method.
   *
   * @param label the name of the string in the exception message
   * @throws IllegalArgumentException if the string has an unpaired surrogate
   */
  static int utf8Length(String label, String text) {
    int units = text.length();
    for (int i = 0; i < units; i++) {
      if (text.charAt(i) >= 0x80) {
        return nonAsciiLength(label, text);
      }
    }
    return units;
  }

  private static int nonAsciiLength(String label, String text) {
    try {
      return Utf8.encodedLength(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(label + " has an unpaired surrogate", e);
    }
  }

  /** Compares two strings by their UTF-8 length, and then by their UTF-8 bytes. */
  static int compareKeys(String left, String right) {
    int byLength = Integer.compare(utf8Length("key", left), utf8Length("key", right));
    return byLength != 0 ? byLength : compareCodePoints(left, right);
  }

  /** Compares two strings that have the same UTF-8 length. */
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
   * Compares two UTF-16 code units in code point order, which equals UTF-8 byte order. The numeric
   * order of code units differs in one respect: surrogates encode the greatest code points but are
   * not the greatest code units.
   */
  private static int compareUnits(char left, char right) {
    boolean leftIsSurrogate = Character.isSurrogate(left);
    return leftIsSurrogate != Character.isSurrogate(right)
        ? (leftIsSurrogate ? 1 : -1)
        : Character.compare(left, right);
  }
}
