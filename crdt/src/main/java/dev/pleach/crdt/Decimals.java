package dev.pleach.crdt;

import dev.pleach.dag.InternalApi;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.DecimalCodec;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Optional;

/**
 * Converts the operands and the results of decimal arithmetic, by the rules of IEEE 754 decimal128
 * and MongoDB. Thread-safe.
 *
 * @hidden
 */
@InternalApi
public final class Decimals {
  private static final String KEY = "$decimal";
  private static final int FLOAT_DIGITS = 15;
  private static final BigDecimal MAX =
      new BigDecimal(
          BigInteger.TEN.pow(DecimalCodec.DIGITS_MAX).subtract(BigInteger.ONE),
          DecimalCodec.SCALE_MIN);

  private Decimals() {}

  /** Returns true if the value is a finite decimal. */
  public static boolean isDecimal(Value value) {
    return value instanceof Value.MapValue map
        && map.entries().size() == 1
        && DecimalCodec.isValid(map.entries().getOrDefault(KEY, Value.NULL));
  }

  /** Returns true if the value is an integer, a float or a finite decimal. */
  public static boolean isNumber(Value value) {
    return value instanceof Value.Int || value instanceof Value.Float64 || isDecimal(value);
  }

  /**
   * Converts a number to an operand. A float gets exactly 15 significant digits, as in MongoDB.
   * Returns an empty optional if the value is not a number.
   */
  public static Optional<BigDecimal> toOperand(Value value) {
    if (value instanceof Value.Int integer) {
      return Optional.of(new BigDecimal(integer.big()));
    }
    if (value instanceof Value.Float64 real) {
      BigDecimal exact = new BigDecimal(real.value());
      return Optional.of(exact.signum() == 0 ? exact : withDigits(exact, FLOAT_DIGITS));
    }
    return isDecimal(value)
        ? Optional.of(
            DecimalCodec.decode(((Value.MapValue) value).entries().getOrDefault(KEY, Value.NULL)))
        : Optional.empty();
  }

  /** Returns true if the rounded result is beyond the range of decimals. */
  public static boolean overflows(BigDecimal result) {
    BigDecimal rounded = round(result);
    return rounded.signum() != 0
        && rounded.precision() - rounded.scale() > MAX.precision() - MAX.scale();
  }

  /** Returns the nearest finite decimal. Ties are rounded to the even digit. */
  public static Value toValue(BigDecimal result) {
    BigDecimal nearest = round(result);
    if (overflows(nearest)) {
      nearest = nearest.signum() < 0 ? MAX.negate() : MAX;
    } else if (nearest.scale() < DecimalCodec.SCALE_MIN) {
      nearest = nearest.setScale(DecimalCodec.SCALE_MIN, RoundingMode.UNNECESSARY);
    }
    return Value.of(Map.of(KEY, DecimalCodec.encode(nearest)));
  }

  private static BigDecimal round(BigDecimal exact) {
    int excessDigits = Math.max(0, exact.precision() - DecimalCodec.DIGITS_MAX);
    if (exact.scale() - excessDigits > DecimalCodec.SCALE_MAX) {
      return exact.setScale(DecimalCodec.SCALE_MAX, RoundingMode.HALF_EVEN);
    }
    return excessDigits == 0 ? exact : withDigits(exact, DecimalCodec.DIGITS_MAX);
  }

  private static BigDecimal withDigits(BigDecimal number, int digits) {
    BigDecimal rounded =
        number.setScale(number.scale() + digits - number.precision(), RoundingMode.HALF_EVEN);
    // A carry adds a digit, as in 9.99 to 10.0.
    return rounded.precision() > digits ? withDigits(rounded, digits) : rounded;
  }
}
