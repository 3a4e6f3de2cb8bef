package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.SizeCounter;
import dev.pleach.docdb.internal.value.Missing;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Accumulates one result from the values of a group, a window or a list. Not thread-safe. */
public interface AccumulatorState extends SizeCounter.Measurable {
  /** Adds the next value, which may be missing. */
  void add(Value value);

  /**
   * Removes the value that was added first, when a window moves.
   *
   * @return false if the caller must accumulate the window again in a new state
   */
  default boolean removeFirst(Value value) {
    return false;
  }

  /** Returns the result so far. */
  Value result();

  /** Returns false if adding a value cannot enlarge this state by more than a few bytes. */
  default boolean mayGrowBy(Value value) {
    return true;
  }

  /** Selects the smallest value other than null. */
  final class Minimum implements AccumulatorState {
    private final Comparator<Value> order;
    private Value minimum = Value.NULL;

    Minimum(Comparator<Value> order) {
      this.order = order;
    }

    @Override
    public void add(Value value) {
      if (!Missing.isNullOrMissing(value)
          && (Missing.isNullOrMissing(minimum) || order.compare(value, minimum) < 0)) {
        minimum = value;
      }
    }

    @Override
    public Value result() {
      return minimum;
    }

    @Override
    public long heapBytes(SizeCounter counter) {
      return HeapSize.OBJECT + counter.count(minimum);
    }
  }

  /** Selects the smallest value of a moving window in amortized constant time. */
  final class MovingMinimum implements AccumulatorState {
    private final Comparator<Value> order;

    /** The values that no smaller value follows, in ascending order. */
    private final Deque<Value> candidates = new ArrayDeque<>();

    MovingMinimum(Comparator<Value> order) {
      this.order = order;
    }

    @Override
    public void add(Value value) {
      if (!Missing.isNullOrMissing(value)) {
        while (!candidates.isEmpty() && order.compare(value, candidates.getLast()) < 0) {
          candidates.removeLast();
        }
        candidates.add(value);
      }
    }

    @Override
    public boolean removeFirst(Value value) {
      if (!candidates.isEmpty() && order.compare(value, candidates.getFirst()) == 0) {
        candidates.removeFirst();
      }
      return true;
    }

    @Override
    public Value result() {
      return candidates.isEmpty() ? Value.NULL : candidates.getFirst();
    }

    @Override
    public long heapBytes(SizeCounter counter) {
      return HeapSize.OBJECT + counter.count(candidates);
    }
  }

  /** Adds values to a container, and converts the container to the result. */
  record Collecting<C>(C container, BiConsumer<C, Value> adder, Function<C, Value> finisher)
      implements AccumulatorState {
    @Override
    public void add(Value value) {
      adder.accept(container, value);
    }

    @Override
    public Value result() {
      return finisher.apply(container);
    }

    @Override
    public long heapBytes(SizeCounter counter) {
      return 3 * HeapSize.OBJECT + counter.count(container);
    }
  }
}
