package dev.pleach.docdb.internal.text;

import java.text.Normalizer;

/**
 * Separates words from signs such as ™, № and ½, which Unicode normalization turns into letters or
 * digits. Ligatures and full-width letters are not signs.
 *
 * <p>Stored text indexes depend on this behaviour, so any change to this class requires a new index
 * version.
 */
final class CompatibilitySigns {
  private enum Kind {
    ORDINARY,
    DIGIT,
    SUBSCRIPT_DIGIT,
    SUPERSCRIPT_DIGIT,
    /** A raised or lowered letter, as in 1ª. */
    MODIFIER_LETTER,
    /** A circled letter or a Roman numeral. Consecutive signs of this kind form one word. */
    LETTER_SIGN,
    SIGN;

    boolean isDigit() {
      return this == DIGIT || this == SUBSCRIPT_DIGIT || this == SUPERSCRIPT_DIGIT;
    }
  }

  private CompatibilitySigns() {}

  /**
   * Inserts spaces around signs. A raised or lowered digit stays attached to a letter, as in m² and
   * H₂O, but not to an ordinary digit, because 10² is not 102.
   */
  static String separate(String text) {
    StringBuilder separated = new StringBuilder(text.length());
    Kind previous = Kind.ORDINARY;
    for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
      int codePoint = text.codePointAt(at);
      Kind kind = classify(codePoint);
      if (isBoundary(previous, kind)) {
        separated.append(' ');
      }
      separated.appendCodePoint(codePoint);
      previous = kind;
    }
    return separated.toString();
  }

  /** Replaces signs and superscripts, which may be footnote markers, with spaces. */
  static String remove(String text) {
    StringBuilder remaining = new StringBuilder(text.length());
    for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
      int codePoint = text.codePointAt(at);
      switch (classify(codePoint)) {
        case ORDINARY, DIGIT, SUBSCRIPT_DIGIT -> remaining.appendCodePoint(codePoint);
        case SUPERSCRIPT_DIGIT, MODIFIER_LETTER, LETTER_SIGN, SIGN -> remaining.append(' ');
      }
    }
    return remaining.toString();
  }

  private static boolean isBoundary(Kind left, Kind right) {
    return left == Kind.SIGN
        || right == Kind.SIGN
        || (left == Kind.LETTER_SIGN) != (right == Kind.LETTER_SIGN)
        || (left != right && left.isDigit() && right.isDigit());
  }

  private static Kind classify(int codePoint) {
    if (codePoint <= 0xA0) {
      return codePoint >= '0' && codePoint <= '9' ? Kind.DIGIT : Kind.ORDINARY;
    }
    if (codePoint >= '₀' && codePoint <= '₉') {
      return Kind.SUBSCRIPT_DIGIT;
    }
    if ("⁰¹²³⁴⁵⁶⁷⁸⁹".indexOf(codePoint) >= 0) {
      return Kind.SUPERSCRIPT_DIGIT;
    }
    if (codePoint == 'ℹ') {
      return Kind.SIGN; // Unicode classifies this emoji as a letter.
    }
    if (Character.isDigit(codePoint)) {
      return Kind.DIGIT;
    }
    int type = Character.getType(codePoint);
    boolean isModifier = type == Character.MODIFIER_LETTER || codePoint == 'ª' || codePoint == 'º';
    if (Words.isPartOfWord(codePoint) && !isModifier && type != Character.LETTER_NUMBER) {
      return Kind.ORDINARY;
    }
    String original = new String(Character.toChars(codePoint));
    String plain = Normalizer.normalize(original, Normalizer.Form.NFKC);
    // Han radicals and half-width Katakana marks stand for ordinary characters.
    if (plain.equals(original)
        || plain.codePoints().noneMatch(Words::isPartOfWord)
        || (plain.length() == 1 && Words.isCharacter(plain))) {
      return Kind.ORDINARY;
    }
    if (isModifier) {
      return Kind.MODIFIER_LETTER;
    }
    return type == Character.LETTER_NUMBER
            || (plain.length() == 1 && Character.isLetter(plain.charAt(0)))
        ? Kind.LETTER_SIGN
        : Kind.SIGN;
  }
}
