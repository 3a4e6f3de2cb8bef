package org.teavm.classlib.impl.text;

import dev.pleach.browser.instead.JavaScript;

/**
 * Computes the decimal digits of a double with the browser's number formatting. TeaVM's version
 * needs a large table, and does not always produce the same digits as a JVM.
 */
public final class DoubleAnalyzer {
  public static final int DECIMAL_PRECISION = 18;
  private static final long FIRST_DIGIT = 100_000_000_000_000_000L;
  private static final Result LOG_RESULT = new Result();

  private DoubleAnalyzer() {}

  /**
   * A decimal number with {@value #DECIMAL_PRECISION} digits, of which the first precedes the
   * decimal point.
   */
  public static class Result {
    public long mantissa;
    public int exponent;
    public boolean sign;
  }

  public static void analyze(double number, Result result) {
    result.sign = Double.doubleToLongBits(number) < 0;
    result.mantissa = 0;
    result.exponent = 0;
    if (number == 0) {
      return;
    }
    String digits = JavaScript.digits(Math.abs(number));
    int end = digits.indexOf('e');
    long digitWeight = FIRST_DIGIT;
    for (int i = 0; i < end; i++) {
      if (i != 1) { // skips the decimal point
        result.mantissa += digitWeight * (digits.charAt(i) - '0');
        digitWeight /= 10;
      }
    }
    result.exponent = Integer.parseInt(digits.substring(end + 1));
  }

  /** Returns the integer part of the decimal logarithm. */
  public static int fastIntLog10(double number) {
    analyze(number, LOG_RESULT);
    return LOG_RESULT.exponent < 0 && LOG_RESULT.mantissa > FIRST_DIGIT
        ? LOG_RESULT.exponent + 1
        : LOG_RESULT.exponent;
  }
}
