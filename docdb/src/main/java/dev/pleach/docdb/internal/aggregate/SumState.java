package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Optional;

/**
 * Computes the sum or the mean of numbers, and ignores values that are not numbers. Only the final
 * result is rounded.
 */
final class SumState implements AccumulatorState {
  private final boolean isMean;
  private long count;
  private BigDecimal exactSum = BigDecimal.ZERO;
  private BigDecimal floatSum = BigDecimal.ZERO;
  private boolean hasFloat;
  private boolean hasDecimal;

  SumState(boolean isMean) {
    this.isMean = isMean;
  }

  @Override
  public void add(Optional<Value> value) {
    value.ifPresent(one -> TypedValue.number(one).ifPresent(number -> add(one.kind(), number)));
  }

  private void add(Value.Kind kind, BigDecimal number) {
    count++;
    if (kind == Value.Kind.FLOAT) {
      hasFloat = true;
      floatSum = floatSum.add(number);
    } else {
      hasDecimal |= kind != Value.Kind.INT;
      exactSum = exactSum.add(number);
    }
  }

  @Override
  public Value result() {
    if (isMean && count == 0) {
      return Value.NULL;
    }
    if (hasDecimal) {
      return decimal(sumOrMean(hasFloat ? exactSum.add(asPrinted(floatSum)) : exactSum));
    }
    if (!isMean && !hasFloat) {
      return exactSum.toBigInteger().bitLength() < Long.SIZE
          ? Value.of(exactSum.longValueExact())
          : decimal(exactSum);
    }
    BigDecimal result = sumOrMean(exactSum.add(floatSum));
    double nearest = result.doubleValue();
    return Double.isFinite(nearest) ? TypedValue.ofDouble(nearest) : decimal(result);
  }

  private BigDecimal sumOrMean(BigDecimal sum) {
    return isMean ? sum.divide(BigDecimal.valueOf(count), MathContext.DECIMAL128) : sum;
  }

  /**
   * Returns the sum of the floats with the digits that its nearest double prints. When added to
   * decimals, the float 0.1 must count as 0.1 and not as its exact value of 55 digits.
   */
  private static BigDecimal asPrinted(BigDecimal floatSum) {
    double nearest = floatSum.doubleValue();
    return Double.isFinite(nearest) ? BigDecimal.valueOf(nearest) : floatSum;
  }

  private static Value decimal(BigDecimal number) {
    return TypedValue.decimal(number.round(MathContext.DECIMAL128));
  }
}
