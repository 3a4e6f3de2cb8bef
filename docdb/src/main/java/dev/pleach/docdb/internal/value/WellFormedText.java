package dev.pleach.docdb.internal.value;

/** Repairs strings that UTF-8 cannot encode, such as a title that was cut inside an emoji. */
public final class WellFormedText {
  private static final char REPLACEMENT_CHARACTER = 0xFFFD;
  private static final String REPLACEMENT_ESCAPE = "\\ufffd";

  private WellFormedText() {}

  /** Returns the string with U+FFFD in place of each unpaired surrogate. The length is the same. */
  public static String of(String text) {
    char[] repaired = null;
    for (int i = 0; i < text.length(); i++) {
      char unit = text.charAt(i);
      if (!Character.isSurrogate(unit)) {
        continue;
      }
      if (i + 1 < text.length() && Character.isSurrogatePair(unit, text.charAt(i + 1))) {
        i++;
      } else {
        repaired = repaired == null ? text.toCharArray() : repaired;
        repaired[i] = REPLACEMENT_CHARACTER;
      }
    }
    return repaired == null ? text : new String(repaired);
  }

  /**
   * Like {@link #of}, and also replaces the escape sequences of unpaired surrogates in JSON text.
   * The length is the same, so the positions in error messages stay right.
   */
  public static String ofJson(String json) {
    StringBuilder repaired = null;
    int length = REPLACEMENT_ESCAPE.length();
    int at = json.indexOf('\\');
    while (at >= 0) {
      char unit = escapedUnit(json, at);
      if (Character.isSurrogatePair(unit, escapedUnit(json, at + length))) {
        at += length;
      } else if (Character.isSurrogate(unit)) {
        repaired = repaired == null ? new StringBuilder(json) : repaired;
        repaired.replace(at, at + length, REPLACEMENT_ESCAPE);
      }
      at = json.indexOf('\\', at + 2);
    }
    return of(repaired == null ? json : repaired.toString());
  }

  /** Returns the code unit of a hexadecimal escape sequence, or 0 if there is no such sequence. */
  private static char escapedUnit(String json, int at) {
    int end = at + REPLACEMENT_ESCAPE.length();
    if (end > json.length() || json.charAt(at) != '\\' || json.charAt(at + 1) != 'u') {
      return 0;
    }
    int unit = 0;
    for (int i = at + 2; i < end; i++) {
      int digit = json.charAt(i) < 0x80 ? Character.digit(json.charAt(i), 16) : -1;
      if (digit < 0) {
        return 0;
      }
      unit = 16 * unit + digit;
    }
    return (char) unit;
  }
}
