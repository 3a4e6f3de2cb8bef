package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.Comparison;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the condition for a comparison with infinity, such as {@code {"$lte": Infinity}}.
 *
 * <p>Infinity is stored as an opaque value, which sorts apart from the numbers. Indexes depend on
 * that order, so the condition lists the numbers and the infinities that satisfy the comparison.
 */
final class InfiniteBound {
  private static final List<Value> POSITIVE = storedForms("Infinity");
  private static final List<Value> NEGATIVE = storedForms("-Infinity");

  private InfiniteBound() {}

  private static List<Value> storedForms(String text) {
    return List.of(
        Value.of(Map.of("$numberDouble", Value.of(text))),
        Value.of(Map.of("$numberDecimal", Value.of(text))));
  }

  /** Returns the condition, or empty if the operand is not infinite or is tested for equality. */
  static Optional<Condition.FieldCondition> parse(
      Comparison comparison, Value operand, QueryOrder order) {
    boolean isPositive = POSITIVE.contains(operand);
    if (comparison == Comparison.EQ || !(isPositive || NEGATIVE.contains(operand))) {
      return Optional.empty();
    }
    List<Value> infinities = new ArrayList<>();
    if (comparison.isReflexive()) {
      infinities.addAll(isPositive ? POSITIVE : NEGATIVE);
    }
    boolean isUpperBound = comparison == Comparison.LT || comparison == Comparison.LTE;
    if (isUpperBound != isPositive) {
      return Optional.of(Condition.in(infinities, order));
    }
    infinities.addAll(isPositive ? NEGATIVE : POSITIVE);
    Value zero = Value.of(0L);
    return Optional.of(
        Condition.any(
            List.of(
                Condition.compare(Comparison.LT, zero, order),
                Condition.compare(Comparison.GTE, zero, order),
                Condition.in(infinities, order))));
  }
}
