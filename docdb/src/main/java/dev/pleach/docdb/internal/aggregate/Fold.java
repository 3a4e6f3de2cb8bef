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
public interface Fold {
  /**
   * A total order that also distinguishes numerically equal values, such as 1 and the decimal 1.0.
   * With this order, a result does not depend on which of those values is seen first.
   */
  Comparator<Value> STRICT = DocumentOrder.INSTANCE.thenComparing(ValueOrder.INSTANCE);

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

    Fold begin() {
      return switch (this) {
        case SUM, AVG -> new Sum(this == AVG);
        case MIN -> new Least(STRICT);
        case MAX -> new Least(STRICT.reversed());
        case FIRST, LAST -> new End(this == LAST);
        case PUSH -> new All();
      };
    }
  }

  final class Least implements Fold {
    private final Comparator<Value> order;
    private Value least = Value.NULL;

    Least(Comparator<Value> order) {
      this.order = order;
    }

    @Override
    public void add(Optional<Value> value) {
      Value next = value.orElse(Value.NULL);
      if (next.kind() != Value.Kind.NULL
          && (least.kind() == Value.Kind.NULL || order.compare(next, least) < 0)) {
        least = next;
      }
    }

    @Override
    public Value result() {
      return least;
    }
  }

  final class End implements Fold {
    private final boolean isLast;
    private Optional<Value> kept = Optional.empty();

    End(boolean isLast) {
      this.isLast = isLast;
    }

    @Override
    public void add(Optional<Value> value) {
      if (isLast || kept.isEmpty()) {
        kept = Optional.of(value.orElse(Value.NULL));
      }
    }

    @Override
    public Value result() {
      return kept.orElse(Value.NULL);
    }
  }

  final class All implements Fold {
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
