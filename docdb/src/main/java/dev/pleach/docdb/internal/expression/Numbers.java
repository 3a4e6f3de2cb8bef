package dev.pleach.docdb.internal.expression;

import dev.pleach.crdt.Decimals;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;

/**
 * Computes with integers, floats and decimals by MongoDB's rules. A result is a decimal if an
 * operand is a decimal. Otherwise the result is a float if an operand is a float or 64 bits
 * overflow. A method throws {@link ArithmeticException} if its result is not finite.
 */
public final class Numbers {

  private Numbers() {}

  public static boolean isNumber(Value value) {
    return value instanceof Value.Int || value instanceof Value.Float64 || isDecimal(value);
  }

  static boolean isDecimal(Value value) {
    return TypedValue.type(value) == TypedValue.Type.DECIMAL;
  }

  static BigDecimal exact(Value number) {
    return TypedValue.number(number).orElseThrow();
  }

  public static int sign(Value number) {
    return isDecimal(number) ? exact(number).signum() : (int) Math.signum(toDouble(number));
  }

  public static double toDouble(Value number) {
    if (number instanceof Value.Float64 real) {
      return real.value();
    }
    return number instanceof Value.Int integer
        ? integer.big().doubleValue()
        : exact(number).doubleValue();
  }

  static BigDecimal toDecimal(Value number) {
    QueryCancellation
        .check(); // One operation on decimals with distant exponents takes milliseconds.

    return Decimals.toOperand(number).orElseThrow();
  }

  public static Value of(double number) {
    if (!Double.isFinite(number)) {
      throw new ArithmeticException("the result is not a finite number");
    }
    return TypedValue.ofDouble(number);
  }

  static Value of(BigInteger number) {
    return number.bitLength() < Long.SIZE ? new Value.Int(number) : of(number.doubleValue());
  }

  static Value of(BigDecimal number) {
    if (Decimals.overflows(number)) {
      throw new ArithmeticException("the result is beyond the range of decimals");
    }
    return Decimals.toValue(number);
  }

  public static Value add(Value left, Value right) {
    return apply(left, right, BigInteger::add, (a, b) -> a + b, BigDecimal::add);
  }

  public static Value subtract(Value left, Value right) {
    return apply(left, right, BigInteger::subtract, (a, b) -> a - b, BigDecimal::subtract);
  }

  public static Value multiply(Value left, Value right) {
    return apply(left, right, BigInteger::multiply, (a, b) -> a * b, BigDecimal::multiply);
  }

  public static Value divide(Value left, Value right) {
    requireDivisor(right);
    return isDecimal(left) || isDecimal(right)
        ? of(toDecimal(left).divide(toDecimal(right), MathContext.DECIMAL128))
        : of(toDouble(left) / toDouble(right));
  }

  static Value remainder(Value left, Value right) {
    requireDivisor(right);
    return apply(left, right, BigInteger::remainder, (a, b) -> a % b, BigDecimal::remainder);
  }

  private static void requireDivisor(Value divisor) {
    if (sign(divisor) == 0) {
      throw new ArithmeticException("division by zero; test the divisor with $cond");
    }
  }

  private static Value apply(
      Value left,
      Value right,
      BinaryOperator<BigInteger> integers,
      DoubleBinaryOperator floats,
      BinaryOperator<BigDecimal> decimals) {
    if (left instanceof Value.Int one && right instanceof Value.Int other) {
      return of(integers.apply(one.big(), other.big()));
    }
    return isDecimal(left) || isDecimal(right)
        ? of(decimals.apply(toDecimal(left), toDecimal(right)))
        : of(floats.applyAsDouble(toDouble(left), toDouble(right)));
  }

  /** Rounds to a number of decimal places, which may be negative, and preserves the type. */
  static Value round(Value number, int places, RoundingMode mode) {
    BigDecimal rounded = exact(number).setScale(places, mode);
    if (number instanceof Value.Int) {
      return Value.of(rounded.longValueExact());
    }
    return isDecimal(number) ? of(rounded) : of(rounded.doubleValue());
  }
}
