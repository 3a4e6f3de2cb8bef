package dev.pleach.docdb.internal.value;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Optional;

/**
 * Extends {@link DocumentOrder} with a collation, with the written order of fields, and with
 * missing values, which are less than null. Thread-safe.
 *
 * @param strings the collation, or empty to compare strings by code point
 * @param usesWrittenOrder whether maps are compared in the written order of their fields. A test
 *     for equality must not use that order, because stored maps have none
 */
public record QueryOrder(Optional<Comparator<String>> strings, boolean usesWrittenOrder)
    implements Comparator<Value> {
  public static final QueryOrder SIMPLE = new QueryOrder(Optional.empty(), false);

  public QueryOrder withWrittenOrder() {
    return new QueryOrder(strings, true);
  }

  /** Returns true if index keys can find the values that equal or exceed an operand. */
  public boolean agreesWithIndexFor(Value operand) {
    return strings.isEmpty()
        || !(operand instanceof Value.Text
            || operand instanceof Value.ListValue
            || PathValues.isObject(operand));
  }

  @Override
  public int compare(Value left, Value right) {
    if (Missing.is(left) || Missing.is(right)) {
      return Boolean.compare(Missing.is(right), Missing.is(left));
    }
    if (strings.isPresent()
        && left instanceof Value.Text one
        && right instanceof Value.Text other) {
      return strings.get().compare(one.value(), other.value());
    }
    boolean areObjects = PathValues.isObject(left) && PathValues.isObject(right);
    if (areObjects) {
      QueryCancellation.check(); // Values with shared parts can be far larger than the heap.
    }
    if (areObjects && usesWrittenOrder) {
      return compareFields((Value.MapValue) left, (Value.MapValue) right);
    }
    return areObjects || (left instanceof Value.ListValue && right instanceof Value.ListValue)
        ? ValueOrder.compareAlike(left, right, this)
        : DocumentOrder.INSTANCE.compare(left, right);
  }

  /** Compares each pair of fields by name and then by value, as index keys do. */
  private int compareFields(Value.MapValue left, Value.MapValue right) {
    Iterator<String> leftNames = Fields.names(left).iterator();
    Iterator<String> rightNames = Fields.names(right).iterator();
    while (leftNames.hasNext() && rightNames.hasNext()) {
      String leftName = leftNames.next();
      String rightName = rightNames.next();
      int order = Value.KEY_ORDER.compare(leftName, rightName);
      order =
          order != 0 ? order : compare(Fields.get(left, leftName), Fields.get(right, rightName));
      if (order != 0) {
        return order;
      }
    }
    return Boolean.compare(leftNames.hasNext(), rightNames.hasNext());
  }
}
