package dev.pleach.files;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The notation of numbers in a CSV file: the decimal separator and the thousands separator. */
enum NumberStyle {
  POINT('.', ','),
  COMMA(',', '.');

  /**
   * Matches an integer with thousands separators. In the other style, the same string is a decimal
   * fraction or is invalid.
   */
  private static final Pattern AMBIGUOUS =
      Pattern.compile("-?[1-9]\\d{0,2}([.,])\\d{3}(?:\\1\\d{3})*");

  /** Matches IPv4 addresses, which can look like numbers with thousands separators. */
  private static final Pattern IP_ADDRESS = Pattern.compile("[12]?\\d?\\d(\\.[12]\\d\\d){3}");

  /**
   * Matches codes that must not be parsed as numbers, because they would lose a leading zero or the
   * E of an article number. Programs write real exponents with a sign, or after decimals.
   */
  private static final Pattern CODE = Pattern.compile("0\\d+|\\d+[eE]\\d+");

  /** Matches negative numbers in accounting notation: {@code (3.00)} and {@code 3.00-}. */
  private static final Pattern ACCOUNTING_NEGATIVE =
      Pattern.compile("\\((\\d[\\d.,]*[.,]\\d{2,3})\\)|(\\d[\\d.,]*[.,]\\d{2,3})-");

  private static final String THIN_SPACE = "[\u00a0\u202f\u2009]";

  private static final Pattern SPACED =
      Pattern.compile("\\(?-?[1-9]\\d{0,2}(?:" + THIN_SPACE + "\\d{3})+(?:[.,]\\d+)?[-)]?");

  private static final Pattern DECIMALS = Pattern.compile("-?\\d*[.,](\\d+)");

  private final char decimal;
  private final Pattern ungrouped;
  private final Pattern grouped;

  NumberStyle(char decimal, char group) {
    this.decimal = decimal;
    String fractionPart = "\\" + decimal + "\\d+";
    String integerPart = "(?:0|[1-9]\\d*)";
    this.ungrouped =
        Pattern.compile(
            "-?(?:"
                + (integerPart + "(?:[eE][+-]\\d{1,4})?|")
                + (integerPart + "?" + fractionPart + "(?:[eE][+-]?\\d{1,4})?)"));
    this.grouped =
        Pattern.compile("-?[1-9]\\d{0,2}(?:\\" + group + "\\d{3})+(?:" + fractionPart + ")?");
  }

  char decimal() {
    return decimal;
  }

  /**
   * Returns a number with a decimal point and without thousands separators. Returns empty if the
   * string is no number in this style.
   */
  Optional<String> toPlain(String text) {
    String group = this == POINT ? "," : ".";
    return hasNumber(text)
        ? Optional.of(text.replace(group, "").replace(decimal, '.'))
        : Optional.empty();
  }

  /** Returns true if a string is a number in this style. */
  boolean hasNumber(String text) {
    return !text.isEmpty()
        && text.charAt(0) <= '9' // fast path for ordinary strings, which may be long
        && text.charAt(text.length() - 1) <= '9'
        && (ungrouped.matcher(text).matches()
            || grouped.matcher(text).matches() && !IP_ADDRESS.matcher(text).matches());
  }

  /**
   * Returns true if a string is a code rather than a number, such as the postcode 01067 or the
   * article number 7E2.
   */
  static boolean isCode(String text) {
    return CODE.matcher(text).matches();
  }

  /**
   * Normalizes the notation of a number, and returns any other string unchanged. This handles
   * negative numbers in accounting notation (parentheses or a trailing sign), the Unicode minus of
   * word processors, and the non-breaking spaces that some languages use as thousands separators.
   */
  static String normalize(String text) {
    if (text.isEmpty() || text.charAt(text.length() - 1) > '9') {
      return text;
    }
    String withAsciiMinus = text.charAt(0) == '\u2212' ? '-' + text.substring(1) : text;
    String withoutSpaces =
        SPACED.matcher(withAsciiMinus).matches()
            ? withAsciiMinus.replaceAll(THIN_SPACE, "")
            : withAsciiMinus;
    Matcher accounting = ACCOUNTING_NEGATIVE.matcher(withoutSpaces);
    return accounting.matches() ? accounting.replaceFirst("-$1$2") : withoutSpaces;
  }

  /**
   * Returns the number of decimal places of a number without thousands separators, or 0 for any
   * other string.
   */
  static int decimals(String text) {
    Matcher found = DECIMALS.matcher(text);
    return found.matches() ? found.group(1).length() : 0;
  }

  /** Returns true if the style affects how a string is parsed. */
  static boolean dependsOnStyle(String text) {
    return (text.indexOf('.') >= 0 || text.indexOf(',') >= 0) && isNumber(text);
  }

  /** Returns true if a string is a number in at least one style. */
  static boolean isNumber(String text) {
    return POINT.hasNumber(text) || COMMA.hasNumber(text);
  }

  /**
   * Returns true if the style alone decides whether a string is a number, or which number the
   * string is.
   */
  static boolean isAmbiguous(String text) {
    return AMBIGUOUS.matcher(text).matches();
  }

  /**
   * Returns the only style in which a string is a number. Returns empty if the string is a number
   * in both styles or in neither.
   */
  static Optional<NumberStyle> impliedBy(String text) {
    boolean isPoint = POINT.hasNumber(text);
    return isPoint == COMMA.hasNumber(text)
        ? Optional.empty()
        : Optional.of(isPoint ? POINT : COMMA);
  }

  /**
   * Formats a JSON number in this style, so that the result is unambiguous to a reader that does
   * not know the style.
   */
  String format(String json) {
    String text = json.replace('.', decimal);
    return isAmbiguous(text) ? text + "0" : text;
  }
}
