package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Implements the {@code $mod} filter operator, which tests whether a number divided by a divisor
 * leaves a given remainder. The fractional parts of all three numbers are discarded, and the
 * remainder has the sign of the tested number.
 */
public final class ModOperator {
  private ModOperator() {}

  public static Predicate<Value> parse(List<Value> operands) {
    if (operands.size() != 2) {
      throw invalidOperands(operands);
    }
    BigInteger divisor = int64(operands, 0);
    BigInteger remainder = int64(operands, 1);
    if (divisor.signum() == 0) {
      throw new InvalidQueryException("$mod cannot divide by 0");
    }
    return value ->
        integerPart(value).map(number -> number.remainder(divisor)).equals(Optional.of(remainder));
  }

  private static BigInteger int64(List<Value> operands, int index) {
    return integerPart(operands.get(index))
        .filter(number -> number.bitLength() < Long.SIZE)
        .orElseThrow(() -> invalidOperands(operands));
  }

  private static Optional<BigInteger> integerPart(Value value) {
    QueryCancellation.check();
    return TypedValue.number(value).map(BigDecimal::toBigInteger);
  }

  private static InvalidQueryException invalidOperands(List<Value> operands) {
    return new InvalidQueryException(
        "$mod takes [divisor, remainder], two numbers of at most 64 bits, got "
            + JsonText.abbreviated(Value.of(operands)));
  }
}
