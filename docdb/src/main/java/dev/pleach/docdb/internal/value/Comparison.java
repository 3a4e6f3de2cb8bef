package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;

/**
 * The comparison operators of filters. A comparison is true only for two values of the same type
 * bracket (see {@link DocumentOrder#bracket}).
 */
public enum Comparison {
  EQ,
  GT,
  GTE,
  LT,
  LTE;

  public boolean test(Value value, Value operand, QueryOrder values) {
    if (DocumentOrder.bracket(value) != DocumentOrder.bracket(operand)) {
      return false;
    }
    int order = values.compare(value, operand);
    return switch (this) {
      case EQ -> order == 0;
      case GT -> order > 0;
      case GTE -> order >= 0;
      case LT -> order < 0;
      case LTE -> order <= 0;
    };
  }

  /** Returns true if this comparison is true for two equal values. */
  public boolean isReflexive() {
    return this == EQ || this == GTE || this == LTE;
  }
}
