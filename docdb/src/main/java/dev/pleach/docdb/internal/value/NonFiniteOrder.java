package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import java.util.Comparator;
import java.util.Map;

/**
 * Orders NaN and the infinities among the numbers, as MongoDB does: NaN is less than negative
 * infinity. Values inside lists and objects keep their order. Thread-safe.
 *
 * <p>{@link DocumentOrder} sorts these values last, and stored index keys depend on that order.
 *
 * @param base the order of all other values
 */
public record NonFiniteOrder(Comparator<Value> base) implements Comparator<Value> {
  public static final Value INFINITY = stored("$numberDouble", "Infinity");

  private static final Value ZERO = Value.of(0L);

  private static final Map<Value, Integer> RANKS =
      Map.of(
          stored("$numberDouble", "NaN"), -2,
          stored("$numberDecimal", "NaN"), -2,
          stored("$numberDouble", "-Infinity"), -1,
          stored("$numberDecimal", "-Infinity"), -1,
          stored("$numberDouble", "Infinity"), 1,
          stored("$numberDecimal", "Infinity"), 1);

  private static Value stored(String type, String text) {
    return Value.of(Map.of(type, Value.of(text)));
  }

  /** Returns true for NaN and the infinities. */
  public static boolean isNonFinite(Value value) {
    return rank(value) != 0;
  }

  private static int rank(Value value) {
    return !Missing.is(value) && DocumentOrder.bracket(value) == DocumentOrder.OPAQUE
        ? RANKS.getOrDefault(value, 0)
        : 0;
  }

  private static boolean isFiniteNumber(Value value) {
    return !Missing.is(value) && DocumentOrder.bracket(value) == DocumentOrder.bracket(ZERO);
  }

  @Override
  public int compare(Value left, Value right) {
    int leftRank = rank(left);
    int rightRank = rank(right);
    if (leftRank == 0 && rightRank == 0) {
      return base.compare(left, right);
    }
    Value leftFinite = leftRank == 0 ? left : ZERO;
    Value rightFinite = rightRank == 0 ? right : ZERO;
    return isFiniteNumber(leftFinite) && isFiniteNumber(rightFinite)
        ? Integer.compare(leftRank, rightRank)
        : base.compare(leftFinite, rightFinite);
  }
}
