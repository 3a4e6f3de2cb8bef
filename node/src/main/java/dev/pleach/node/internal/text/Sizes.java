package dev.pleach.node.internal.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Numbers of bytes as people write them. K, M, G and T count by 1,000, with an i by 1,024. */
public final class Sizes {
  private static final String PREFIXES = "kmgt";
  private static final String UNIT = "([kmgt])(i?)b?";
  private static final Pattern SIZE = Pattern.compile("(\\d{1,9}(?:[.,]\\d{1,9})?)\\h*" + UNIT);

  /** A thousand and a half to some, one and a half to others. */
  private static final Pattern AMBIGUOUS = Pattern.compile("[1-9]\\d{0,2}[.,]\\d{3}");

  private static final List<String> UNITS = List.of("bytes", "KB", "MB", "GB", "TB");

  private Sizes() {}

  /** Returns true if a word is a unit, as one that the shell has cut from its number. */
  public static boolean isUnit(String word) {
    return word.toLowerCase(Locale.ROOT).matches(UNIT);
  }

  /**
   * Reads a size of a byte or more.
   *
   * @throws IllegalArgumentException if it is none; the message says what to write
   */
  public static long parse(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is no size: give a number and a unit, such as 2GB, 500MB or 1.5GiB");
    }
    if (AMBIGUOUS.matcher(size.group(1)).matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' can be read in two ways: write it as 1500MB, or as 1.5GB");
    }
    BigDecimal step = BigDecimal.valueOf(size.group(3).isEmpty() ? 1_000 : 1_024);
    BigDecimal bytes =
        new BigDecimal(size.group(1).replace(',', '.'))
            .multiply(step.pow(PREFIXES.indexOf(size.group(2)) + 1));
    if (bytes.compareTo(BigDecimal.ONE) < 0) {
      throw new IllegalArgumentException("'" + text + "' is no room at all: give more");
    }
    return bytes.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue();
  }

  /** Returns two or three digits and a unit. */
  public static String text(long bytes) {
    double number = (double) bytes;
    int unit = 0;
    for (; number >= 999.5 && unit < UNITS.size() - 1; unit++) {
      number /= 1_000;
    }
    BigDecimal shown =
        BigDecimal.valueOf(number).setScale(number < 10 ? 1 : 0, RoundingMode.HALF_UP);
    return shown.stripTrailingZeros().toPlainString() + " " + UNITS.get(unit);
  }
}
