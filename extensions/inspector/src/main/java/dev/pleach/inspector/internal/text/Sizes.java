package dev.pleach.inspector.internal.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats human-readable byte sizes. The prefixes K, M, G and T are powers of 1,000.
 * With an i, as in MiB, the prefixes are powers of 1,024.
 */
public final class Sizes {
  private static final String PREFIXES = "kmgt";
  private static final String UNIT = "([kmgt])(i?)b?";
  private static final Pattern SIZE = Pattern.compile("(\\d{1,9}(?:[.,]\\d{1,9})?)\\h*" + UNIT);

  /**
   * Matches a number such as 1,500, which means fifteen hundred in some locales and one and a half
   * in others.
   */
  private static final Pattern AMBIGUOUS = Pattern.compile("[1-9]\\d{0,2}[.,]\\d{3}");

  private static final List<String> UNITS = List.of("bytes", "KB", "MB", "GB", "TB");

  private Sizes() {}

  /** Returns true if an argument is a unit, which the shell may have split from its number. */
  public static boolean isUnit(String word) {
    return word.toLowerCase(Locale.ROOT).matches(UNIT);
  }

  /**
   * Parses a size of at least one byte.
   *
   * @throws IllegalArgumentException if the string is not such a size; the message explains the
   *     format
   */
  public static long parse(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a size: use a number and a unit, such as 2GB, 500MB or 1.5GiB");
    }
    if (AMBIGUOUS.matcher(size.group(1)).matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is ambiguous: write the size as 1500MB or as 1.5GB");
    }
    BigDecimal step = BigDecimal.valueOf(size.group(3).isEmpty() ? 1_000 : 1_024);
    BigDecimal bytes =
        new BigDecimal(size.group(1).replace(',', '.'))
            .multiply(step.pow(PREFIXES.indexOf(size.group(2)) + 1));
    if (bytes.compareTo(BigDecimal.ONE) < 0) {
      throw new IllegalArgumentException("'" + text + "' is less than one byte: use a larger size");
    }
    return bytes.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue();
  }

  /** Formats a size with two or three digits and a unit. */
  public static String format(long bytes) {
    double number = (double) bytes;
    int unit = 0;
    for (; number >= 999.5 && unit < UNITS.size() - 1; unit++) {
      number /= 1_000;
    }
    BigDecimal rounded =
        BigDecimal.valueOf(number).setScale(number < 10 ? 1 : 0, RoundingMode.HALF_UP);
    return rounded.stripTrailingZeros().toPlainString() + " " + UNITS.get(unit);
  }
}
