package dev.pleach.dag.internal;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;

/**
 * Encodes a decimal as a list of integers whose order as a value equals the numeric order of the
 * decimals. As a result, the greater decimal is visible after two concurrent {@code $max} updates.
 * The integers are:
 *
 * <ol>
 *   <li>the sign: -1, 0 or 1;
 *   <li>the number of digits before the decimal point or, if negative, the number of leading zeros
 *       after the point;
 *   <li>the first 17 of the 34 digits, where the first digit is not 0;
 *   <li>the remaining 17 digits;
 *   <li>the number of digits after the point, including trailing zeros.
 * </ol>
 *
 * <p>Items 2 to 4 are multiplied by the sign. For example, 12.50 is {@code [1, 2,
 * 12500000000000000, 0, 2]}. The encoding covers all finite values of IEEE 754 decimal128, which
 * MongoDB uses, except -0.
 */
public final class DecimalCodec {
  public static final int DIGITS_MAX = 34;
  public static final int SCALE_MIN = -6111;
  public static final int SCALE_MAX = 6176;

  private static final int SIGN = 0;
  private static final int POINT = 1;
  private static final int FIRST = 2;
  private static final int LAST = 3;
  private static final int SCALE = 4;
  private static final int PARTS = 5;

  private static final int HALF_DIGITS = DIGITS_MAX / 2;
  private static final long HALF = powerOfTen(HALF_DIGITS);

  private DecimalCodec() {}

  /**
   * Encodes a decimal. Trailing zeros are added or removed if the decimal fits only in that way.
   *
   * @throws IllegalArgumentException if decimal128 cannot represent the value exactly
   */
  public static Value encode(BigDecimal given) {
    BigDecimal decimal = clamp(given);
    long sign = decimal.signum();
    BigInteger digits =
        decimal.unscaledValue().multiply(BigInteger.TEN.pow(DIGITS_MAX - decimal.precision()));
    BigInteger[] halves = digits.divideAndRemainder(BigInteger.valueOf(HALF)); // both are signed
    return Value.of(
        List.of(
            Value.of(sign),
            Value.of(sign * (decimal.precision() - decimal.scale())),
            Value.of(Backports.longValueExact(halves[0])),
            Value.of(Backports.longValueExact(halves[1])),
            Value.of((long) decimal.scale())));
  }

  /** Returns the equal decimal whose scale is the nearest that decimal128 supports. */
  private static BigDecimal clamp(BigDecimal decimal) {
    int scale = Math.max(SCALE_MIN, Math.min(SCALE_MAX, decimal.scale()));
    if (decimal.signum() == 0) {
      return BigDecimal.valueOf(0, scale);
    }
    long point = (long) decimal.precision() - decimal.scale();
    if (point > DIGITS_MAX - SCALE_MIN || point <= -SCALE_MAX) {
      throw new IllegalArgumentException(
          "a decimal with the exponent "
              + (point - 1)
              + " cannot be stored, because exponents range from -6176 to 6144; store the number as a string");
    }
    BigDecimal clamped =
        decimal.setScale(Math.min(scale, DIGITS_MAX - (int) point), RoundingMode.DOWN);
    if (clamped.compareTo(decimal) != 0) {
      throw new IllegalArgumentException(
          "a decimal of "
              + decimal.precision()
              + " digits with "
              + decimal.scale()
              + " after the point; at most "
              + DIGITS_MAX
              + " digits and "
              + SCALE_MAX
              + " after the point can be stored: round the decimal to the scale "
              + clamped.scale());
    }
    return clamped;
  }

  /** Returns true if a value is a valid encoding of a decimal. */
  public static boolean isValid(Value content) {
    if (!(content instanceof Value.ListValue list) || list.values().size() != PARTS) {
      return false;
    }
    for (Value part : list.values()) {
      if (!(part instanceof Value.Int integer) || !integer.isInt64()) {
        return false;
      }
    }
    long sign = part(content, SIGN);
    long scale = part(content, SCALE);
    long first = part(content, FIRST) * sign;
    long last = part(content, LAST) * sign;
    if (sign < -1 || sign > 1 || scale < SCALE_MIN || scale > SCALE_MAX) {
      return false;
    }
    if (sign == 0) {
      return part(content, POINT) == 0 && part(content, FIRST) == 0 && part(content, LAST) == 0;
    }
    boolean areDigits = first >= HALF / 10 && first < HALF && last >= 0 && last < HALF;
    return areDigits && hasOnlyZerosAfter(part(content, POINT) * sign + scale, first, last);
  }

  /** Returns true if all digits after the first {@code precision} digits are 0. */
  private static boolean hasOnlyZerosAfter(long precision, long first, long last) {
    if (precision < 1 || precision > DIGITS_MAX) {
      return false;
    }
    return precision <= HALF_DIGITS
        ? last == 0 && first % powerOfTen(HALF_DIGITS - precision) == 0
        : last % powerOfTen(DIGITS_MAX - precision) == 0;
  }

  private static long powerOfTen(long exponent) {
    long power = 1;
    for (long i = 0; i < exponent; i++) {
      power *= 10;
    }
    return power;
  }

  /** Decodes a decimal from a value for which {@link #isValid} returns true. */
  public static BigDecimal decode(Value content) {
    long sign = part(content, SIGN);
    int scale = (int) part(content, SCALE);
    if (sign == 0) {
      return BigDecimal.valueOf(0, scale);
    }
    int precision = (int) (part(content, POINT) * sign) + scale;
    BigInteger digits =
        BigInteger.valueOf(part(content, FIRST))
            .multiply(BigInteger.valueOf(HALF))
            .add(BigInteger.valueOf(part(content, LAST)));
    return new BigDecimal(digits.divide(BigInteger.TEN.pow(DIGITS_MAX - precision)), scale);
  }

  /** Compares two encoded decimals by numeric value. */
  public static int compare(Value left, Value right) {
    int order = 0;
    for (int i = 0; i < SCALE && order == 0; i++) {
      order = Long.compare(part(left, i), part(right, i));
    }
    return order;
  }

  private static long part(Value content, int index) {
    return ((Value.Int) ((Value.ListValue) content).values().get(index)).int64();
  }
}
