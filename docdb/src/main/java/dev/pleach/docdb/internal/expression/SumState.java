package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.limit.SizeCounter;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.math.MathContext;

/**
 * Computes the sum or the mean of numbers, and ignores values that are not numbers. The numbers are
 * added exactly, so their order does not affect the result.
 */
final class SumState implements AccumulatorState {
  private final boolean isMean;
  private long count;
  private BigDecimal exactSum = BigDecimal.ZERO;
  private BigDecimal floatSum = BigDecimal.ZERO;
  private long floats;
  private long decimals;

  SumState(boolean isMean) {
    this.isMean = isMean;
  }

  @Override
  public void add(Value value) {
    TypedValue.number(value).ifPresent(number -> add(value.kind(), number, 1));
  }

  @Override
  public boolean removeFirst(Value value) {
    TypedValue.number(value).ifPresent(number -> add(value.kind(), number.negate(), -1));
    return true;
  }

  private void add(Value.Kind kind, BigDecimal number, int countDelta) {
    QueryCancellation.check();
    count += countDelta;
    if (kind == Value.Kind.FLOAT) {
      floats += countDelta;
      floatSum = floatSum.add(number);
    } else {
      decimals += kind == Value.Kind.INT ? 0 : countDelta;
      exactSum = exactSum.add(number);
    }
  }

  @Override
  public Value result() {
    boolean hasFloat = floats > 0;
    if (isMean && count == 0) {
      return Value.NULL;
    }
    if (decimals > 0) {
      return decimal(sumOrMean(hasFloat ? exactSum.add(asPrinted(floatSum)) : exactSum));
    }
    if (!isMean && !hasFloat) {
      return exactSum.toBigInteger().bitLength() < Long.SIZE
          ? Value.of(exactSum.longValueExact())
          : decimal(exactSum);
    }
    BigDecimal sum = exactSum.add(floatSum);
    // MongoDB rounds the sum before it divides, which matters if the mean is then rounded to cents.
    double nearest = isMean ? sum.doubleValue() / count : sum.doubleValue();
    nearest = Double.isFinite(nearest) ? nearest : sumOrMean(sum).doubleValue();
    return Double.isFinite(nearest) ? TypedValue.ofDouble(nearest) : decimal(sumOrMean(sum));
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

  @Override
  public boolean mayGrowBy(Value value) {
    return Numbers.isDecimal(value);
  }

  @Override
  public long heapBytes(SizeCounter counter) {
    return 2 * HeapSize.OBJECT + HeapSize.of(exactSum) + HeapSize.of(floatSum);
  }
}
