package dev.pleach.files;

import java.util.Currency;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A number that may have a currency, a percent sign or the negative sign of accounting, such as
 * {@code $15.00}, {@code 12,5 %} or {@code (20.5)}.
 *
 * @param number the signed number, which is valid in at least one {@link NumberStyle}
 * @param unit the currency or the percent sign; empty if the cell has neither
 */
record Amount(String number, String unit) {
  private static final int CHARS_MAX = 48;
  private static final Pattern PARTS =
      Pattern.compile("(\\D*?)((?:(?<!\\p{L})\\.)?\\d(?:[\\d.,'’\\h]*\\d)?)(\\D*)");
  private static final Pattern GROUPED = Pattern.compile("\\d{1,3}(?:['’\\h]\\d{3})+(?:[.,]\\d+)?");
  private static final Pattern GROUP_SEPARATOR = Pattern.compile("['’\\h]");

  /** Matches the text before or after the digits: signs, a unit, and further signs. */
  private static final Pattern AFFIX = Pattern.compile("([-+()]*)([^-+()]*)([-+()]*)");

  private static final Pattern SPACE = Pattern.compile("\\h");
  private static final Pattern SYMBOL =
      Pattern.compile(
          "[%％‰]|(?:US|AU?|CA?|NZ|HK|MX|NT|CN|JP|R|S)?\\p{Sc}|USD|EUR|GBP|CHF|JPY|Euro"
              + "|kr\\.?|Rs\\.?|Rp|руб\\.?|грн\\.?|лв\\.?|zł|Kč|lei|[円元원]");

  /** Matches currencies that are also common abbreviations. */
  private static final Pattern ABBREVIATION = Pattern.compile("Fr\\.|Ft|TL|RM");

  /**
   * Matches amounts that have another common meaning: quantities ("1 TL", "2 CUP"), article numbers
   * ("EUR-1001", "USD100") and groups of digits ("612 345 678").
   */
  private static final Pattern OTHER_MEANING =
      Pattern.compile(
          ".*(?:Ft|TL|RM|ALL|AMD|CUP|GEL|KGS|MOP|PEN|PHP|ROL|TOP|\\p{L}-|-\\p{L}+$|[A-Z]{3}\\d).*"
              + "|\\+?\\d+(?: \\d+)+");

  private static final Pattern TWO_DECIMALS = Pattern.compile(".*[.,]\\d{2}");
  private static final Pattern TWO_OR_THREE_DECIMALS = Pattern.compile(".*[.,]\\d{2,3}");
  private static final Set<String> CURRENCY_CODES =
      Currency.getAvailableCurrencies().stream()
          .map(Currency::getCurrencyCode)
          .collect(Collectors.toUnmodifiableSet());

  /** Parses a cell. Returns empty if the cell is neither an amount nor a plain number. */
  static Optional<Amount> parse(String cell) {
    if (cell.length() > CHARS_MAX || !CellCodec.hasUnescapedDigits(cell)) {
      return Optional.empty();
    }
    if (NumberStyle.isNumber(cell)) {
      return Optional.of(new Amount(cell, ""));
    }
    Matcher parts = PARTS.matcher(toAscii(cell));
    if (!parts.matches()) {
      return Optional.empty();
    }
    Matcher prefix = AFFIX.matcher(SPACE.matcher(parts.group(1)).replaceAll(""));
    Matcher suffix = AFFIX.matcher(SPACE.matcher(parts.group(3)).replaceAll(""));
    if (!prefix.matches() || !suffix.matches()) {
      return Optional.empty();
    }
    String digits = parts.group(2);
    String unit = prefix.group(2) + suffix.group(2);
    if (GROUPED.matcher(digits).matches()) {
      digits = GROUP_SEPARATOR.matcher(digits).replaceAll("");
    }
    String number = NumberStyle.normalize(digits);
    // "TOP 10" and "PHP 8.1" begin with a currency code, but are not amounts.
    boolean mayHaveCode = cell.endsWith(unit) || TWO_OR_THREE_DECIMALS.matcher(number).matches();
    boolean isKnownUnit = mayHaveCode ? isUnit(unit) : SYMBOL.matcher(unit).matches();
    if (!NumberStyle.isNumber(number) || !(unit.isEmpty() || isKnownUnit)) {
      return Optional.empty();
    }
    return withSign(
        prefix.group(1) + prefix.group(3) + "0" + suffix.group(1) + suffix.group(3), number, unit);
  }

  /**
   * Replaces the typographic minus, and the full-width digits and signs of East Asian keyboards.
   */
  private static String toAscii(String cell) {
    char[] chars = cell.replace('\u2212', '-').toCharArray();
    for (int i = 0; i < chars.length; i++) {
      if (chars[i] >= '，' && chars[i] <= '９') {
        chars[i] = (char) (chars[i] - '０' + '0');
      }
    }
    return new String(chars);
  }

  /** Applies the sign. The open range "1990-" is not an amount. */
  private static Optional<Amount> withSign(String notation, String number, String unit) {
    Optional<Amount> positive = Optional.of(new Amount(number, unit));
    Optional<Amount> negative = Optional.of(new Amount("-" + number, unit));
    return switch (notation) {
      case "0", "+0" -> positive;
      case "-0", "(0)" -> negative;
      case "0-" ->
          unit.isEmpty() && !NumberStyle.dependsOnStyle(number) ? Optional.empty() : negative;
      default -> Optional.empty();
    };
  }

  /** Returns true if the text is a currency or a percent sign. */
  private static boolean isUnit(String text) {
    return SYMBOL.matcher(text).matches()
        || ABBREVIATION.matcher(text).matches()
        || CURRENCY_CODES.contains(text);
  }

  /** Returns true if the cell of this amount may be a code or a quantity instead. */
  boolean isDoubtful(String cell) {
    return !hasTwoDecimals() && OTHER_MEANING.matcher(cell).matches();
  }

  /** Returns true if the cell of this amount may be a phone number instead. */
  boolean mayBePhoneNumber(String cell) {
    return cell.startsWith("+") && unit.isEmpty() && !hasTwoDecimals();
  }

  private boolean hasTwoDecimals() {
    return TWO_DECIMALS.matcher(number).matches();
  }

  boolean isZero() {
    return number.chars().noneMatch(character -> character >= '1' && character <= '9');
  }
}
