package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;

/**
 * Represents a missing value while a query runs. Most operators treat a missing value as null, so
 * the representation is a null that only {@link #is} can distinguish. Query results never contain
 * this value.
 */
public final class Missing {
  public static final Value VALUE = new Value.Null();

  /** The null of a document that was given as an empty {@code Optional}. A filter refuses it. */
  public static final Value EMPTY_OPTIONAL = new Value.Null();

  private Missing() {}

  @SuppressWarnings("ReferenceEquality")
  public static boolean is(Value value) {
    return value == VALUE;
  }

  public static boolean isNullOrMissing(Value value) {
    return value instanceof Value.Null;
  }

  /** Returns null for a missing value, and any other value unchanged. */
  public static Value toNull(Value value) {
    return is(value) ? Value.NULL : value;
  }
}
