package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.limit.SizeCounter;
import java.math.BigDecimal;
import java.util.List;

/**
 * Computes a covariance or a standard deviation from exact sums, so that the result does not depend
 * on the order of the numbers. Values that are not numbers are ignored.
 */
final class CovarianceState implements AccumulatorState {
  private final boolean isSample;

  /** True for the standard deviation of numbers, and false for the covariance of pairs. */
  private final boolean isDeviation;

  private long count;
  private BigDecimal sumX = BigDecimal.ZERO;
  private BigDecimal sumY = BigDecimal.ZERO;
  private BigDecimal sumProducts = BigDecimal.ZERO;

  CovarianceState(boolean isSample, boolean isDeviation) {
    this.isSample = isSample;
    this.isDeviation = isDeviation;
  }

  @Override
  public void add(Value value) {
    add(value, 1);
  }

  @Override
  public boolean removeFirst(Value value) {
    add(value, -1);
    return true;
  }

  private void add(Value value, int sign) {
    QueryCancellation.check();
    List<Value> pair =
        isDeviation
            ? List.of(value, value)
            : value instanceof Value.ListValue list ? list.values() : List.of();
    if (pair.size() == 2 && pair.stream().allMatch(Numbers::isNumber)) {
      BigDecimal x = Numbers.exact(pair.get(0)).multiply(BigDecimal.valueOf(sign));
      BigDecimal y = Numbers.exact(pair.get(1));
      count += sign;
      sumX = sumX.add(x);
      sumY = sumY.add(y.multiply(BigDecimal.valueOf(sign)));
      sumProducts = sumProducts.add(x.multiply(y));
    }
  }

  @Override
  public Value result() {
    long divisor = isSample ? count - 1 : count;
    if (divisor <= 0) {
      return Value.NULL;
    }
    double covariance =
        sumProducts.multiply(BigDecimal.valueOf(count)).subtract(sumX.multiply(sumY)).doubleValue()
            / count
            / divisor;
    return Numbers.of(isDeviation ? Math.sqrt(covariance) : covariance);
  }

  @Override
  public boolean mayGrowBy(Value value) {
    return Numbers.isDecimal(value);
  }

  @Override
  public long heapBytes(SizeCounter counter) {
    return 2 * HeapSize.OBJECT + HeapSize.of(sumX) + HeapSize.of(sumY) + HeapSize.of(sumProducts);
  }
}
