package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the cancellations of the increments in one {@link IncrementLog}, or of the insertions into
 * one list. Such an original op or a cancellation is in effect unless one of its own cancellations
 * is in effect.
 */
final class Cancellations {
  /**
   * Ops that each cancel the preceding op. Every second op from the end is in effect, so repeated
   * undos and redos take constant time.
   */
  private static final class Series {
    final long original;

    /** The op that the first op cancels, or null if the first op is the original. */
    final @Nullable Position parent;

    /**
     * By index, the positive number of an op's cancellations in other series that are in effect.
     */
    final TreeMap<Integer, Integer> branches = new TreeMap<>();

    int length;

    Series(long original, @Nullable Position parent) {
      this.original = original;
      this.parent = parent;
    }

    Position append() {
      return new Position(this, length++);
    }

    boolean isInEffect(int index) {
      Integer cancelled = branches.ceilingKey(index);
      return ((cancelled == null ? length : cancelled) - index) % 2 != 0;
    }
  }

  private record Position(Series series, int index) {}

  /** The op that each cancellation names, in the order of arrival. */
  private final Map<Long, Long> targets = new LinkedHashMap<>();

  private final Map<Long, Position> positions = new HashMap<>();

  Cancellations copy() {
    Cancellations copy = new Cancellations();
    targets.forEach(copy::add);
    return copy;
  }

  /**
   * Returns the original op that a cancellation concerns, or the argument if the argument is no
   * cancellation.
   */
  long originalOf(long op) {
    Position position = positions.get(op);
    return position == null ? op : position.series.original;
  }

  boolean isInEffect(long op) {
    Position position = positions.get(op);
    return position == null || position.series.isInEffect(position.index);
  }

  void add(long op, long cancelled) {
    targets.put(op, cancelled);
    Position target = positions.computeIfAbsent(cancelled, one -> new Series(one, null).append());
    Series series = target.series;
    if (target.index + 1 < series.length) {
      series = new Series(series.original, target);
    }
    boolean wasInEffect = series.isInEffect(0);
    positions.put(op, series.append());
    Position parent = series.parent;
    while (parent != null && series.isInEffect(0) != wasInEffect) {
      series = parent.series;
      int count = series.branches.getOrDefault(parent.index, 0) + (wasInEffect ? -1 : 1);
      wasInEffect = series.isInEffect(0);
      if (count == 0) {
        series.branches.remove(parent.index);
      } else {
        series.branches.put(parent.index, count);
      }
      parent = series.parent;
    }
  }

  Set<Long> ops() {
    return targets.keySet();
  }

  Cancellations transfer(StateCodec codec) {
    Map<Long, Long> all = new LinkedHashMap<>(targets);
    codec.entries(all, 0L, codec::transfer, _ -> 0L, codec::transfer);
    if (codec.isReading()) {
      all.forEach(this::add);
    }
    return this;
  }
}
