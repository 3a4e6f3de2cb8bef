package dev.pleach.docdb.internal.aggregate;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Accumulates the result of one {@link Accumulator} over the documents of one group. Not
 * thread-safe.
 */
public interface AccumulatorState {
  /**
   * A total order that also distinguishes numerically equal values, such as 1 and the decimal 1.0.
   * With this order, a result does not depend on which of those values is seen first.
   */
  Comparator<Value> STRICT_ORDER = DocumentOrder.INSTANCE.thenComparing(ValueOrder.INSTANCE);

  /** Adds the value of the next document. The argument is empty if the value is missing. */
  void add(Optional<Value> value);

  Value result();

  /** The accumulator operators, named as in MongoDB. */
  enum Kind {
    SUM,
    AVG,
    MIN,
    MAX,
    FIRST,
    LAST,
    PUSH;

    boolean needsOrder() {
      return this == FIRST || this == LAST || this == PUSH;
    }

    AccumulatorState newState() {
      return switch (this) {
        case SUM, AVG -> new SumState(this == AVG);
        case MIN -> new Minimum(STRICT_ORDER);
        case MAX -> new Minimum(STRICT_ORDER.reversed());
        case FIRST, LAST -> new FirstOrLast(this == LAST);
        case PUSH -> new ValueList();
      };
    }
  }

  final class Minimum implements AccumulatorState {
    private final Comparator<Value> order;
    private Value minimum = Value.NULL;

    Minimum(Comparator<Value> order) {
      this.order = order;
    }

    @Override
    public void add(Optional<Value> value) {
      Value next = value.orElse(Value.NULL);
      if (next.kind() != Value.Kind.NULL
          && (minimum.kind() == Value.Kind.NULL || order.compare(next, minimum) < 0)) {
        minimum = next;
      }
    }

    @Override
    public Value result() {
      return minimum;
    }
  }

  final class FirstOrLast implements AccumulatorState {
    private final boolean isLast;
    private Optional<Value> selected = Optional.empty();

    FirstOrLast(boolean isLast) {
      this.isLast = isLast;
    }

    @Override
    public void add(Optional<Value> value) {
      if (isLast || selected.isEmpty()) {
        selected = Optional.of(value.orElse(Value.NULL));
      }
    }

    @Override
    public Value result() {
      return selected.orElse(Value.NULL);
    }
  }

  final class ValueList implements AccumulatorState {
    private final List<Value> values = new ArrayList<>();

    @Override
    public void add(Optional<Value> value) {
      value.ifPresent(values::add);
    }

    @Override
    public Value result() {
      return Value.of(values);
    }
  }
}
