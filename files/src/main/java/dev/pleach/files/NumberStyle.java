package dev.pleach.files;

import dev.pleach.dag.Value;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How numbers are written in a table: where the decimals begin, and what parts the thousands. */
enum NumberStyle {
  POINT('.', ','),
  COMMA(',', '.');

  /** Thousands without decimals: in the other style they have decimals, or mean nothing. */
  private static final Pattern DOUBTFUL =
      Pattern.compile("-?[1-9]\\d{0,2}([.,])\\d{3}(?:\\1\\d{3})*");

  /** Addresses of the Internet look like thousands at times. */
  private static final Pattern ADDRESS = Pattern.compile("[12]?\\d?\\d(\\.[12]\\d\\d){3}");

  /**
   * Digits that are no number, which would lose the zero, or the letter of an article: programs
   * write exponents with a sign, or behind decimals.
   */
  private static final Pattern CODE = Pattern.compile("0\\d+|\\d+[eE]\\d+");

  /** What is negative, as accountants write it: {@code (3.00)} and {@code 3.00-}. */
  private static final Pattern ACCOUNTED =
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
    String end = "\\" + decimal + "\\d+";
    String whole = "(?:0|[1-9]\\d*)";
    this.ungrouped =
        Pattern.compile(
            "-?(?:"
                + (whole + "(?:[eE][+-]\\d{1,4})?|")
                + (whole + "?" + end + "(?:[eE][+-]?\\d{1,4})?)"));
    this.grouped = Pattern.compile("-?[1-9]\\d{0,2}(?:\\" + group + "\\d{3})+(?:" + end + ")?");
  }

  char decimal() {
    return decimal;
  }

  /** Returns the number that a text is in this style; empty if it is none that can be stored. */
  Optional<Value> number(String text) {
    if (!hasNumber(text)) {
      return Optional.empty();
    }
    char group = this == POINT ? ',' : '.';
    String json = text.replace(String.valueOf(group), "").replace(decimal, '.');
    try {
      if (json.indexOf('.') < 0 && json.indexOf('e') < 0 && json.indexOf('E') < 0) {
        return Optional.of(Value.of(Long.parseLong(json)));
      }
      double number = Double.parseDouble(json);
      return Double.isFinite(number) ? Optional.of(Value.of(number)) : Optional.empty();
    } catch (NumberFormatException e) { // beyond 64 bits: it stays text
      return Optional.empty();
    }
  }

  private boolean hasNumber(String text) {
    return !text.isEmpty()
        && text.charAt(0) <= '9' // most texts begin or end otherwise, and are long
        && text.charAt(text.length() - 1) <= '9'
        && (ungrouped.matcher(text).matches()
            || grouped.matcher(text).matches() && !ADDRESS.matcher(text).matches());
  }

  /** Returns true of digits that name something: 01067 is a postcode, 7E2 an article. */
  static boolean isCode(String text) {
    return CODE.matcher(text).matches();
  }

  /**
   * Returns a number with the signs that programs write, and all else as it is. Accountants put
   * what is negative in brackets, or the sign behind it; word processors write a longer minus, and
   * some languages part thousands by a space that does not break.
   */
  static String plain(String text) {
    if (text.isEmpty() || text.charAt(text.length() - 1) > '9') {
      return text;
    }
    String parted = text.charAt(0) == '\u2212' ? '-' + text.substring(1) : text;
    String joined = SPACED.matcher(parted).matches() ? parted.replaceAll(THIN_SPACE, "") : parted;
    Matcher accounted = ACCOUNTED.matcher(joined);
    return accounted.matches() ? accounted.replaceFirst("-$1$2") : joined;
  }

  /** Returns how many decimals a number has that is written without thousands; else 0. */
  static int decimals(String text) {
    Matcher found = DECIMALS.matcher(text);
    return found.matches() ? found.group(1).length() : 0;
  }

  /** Returns true if the style matters to how a text is read. */
  static boolean isStyled(String text) {
    return (text.indexOf('.') >= 0 || text.indexOf(',') >= 0) && isNumber(text);
  }

  /** Returns true if a text is a number in any style. */
  static boolean isNumber(String text) {
    return POINT.hasNumber(text) || COMMA.hasNumber(text);
  }

  /** Returns true if a text is a number, or another one, by the style alone. */
  static boolean isDoubtful(String text) {
    return DOUBTFUL.matcher(text).matches();
  }

  /** Returns the style in which alone a text is a number, if there is one. */
  static Optional<NumberStyle> shownBy(String text) {
    boolean isPoint = POINT.hasNumber(text);
    return isPoint == COMMA.hasNumber(text)
        ? Optional.empty()
        : Optional.of(isPoint ? POINT : COMMA);
  }

  /**
   * Returns a number in this style, so that it is read as the same without being told the style.
   */
  String write(String json) {
    String text = json.replace('.', decimal);
    return isDoubtful(text) ? text + "0" : text;
  }
}
