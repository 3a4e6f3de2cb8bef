package dev.pleach.crdt;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a CRDT that was created by {@link Crdt#ofJoin}. The state caches the values after a
 * few recent events. The value after an older event is computed again if a late event depends on
 * it.
 *
 * @param <T> the state type of the state-based CRDT
 */
public final class Joined<T> {
  private static final int CAPACITY_MIN = 16;

  /** The cache doubles after misses have cost this many replays of the history. */
  private static final int REPLAYS_MAX = 4;

  /**
   * The values after events, oldest first. The next field has only the ends of chains, which a long
   * batch of another chain must not evict.
   */
  private final Map<Integer, T> recent = new LinkedHashMap<>();

  private final Map<Integer, T> chainEnds = new LinkedHashMap<>();
  private int capacity = CAPACITY_MIN;
  private long recomputed;

  T value;

  Joined(T empty) {
    value = empty;
  }

  /** Returns the join of the states after all events. */
  public T value() {
    return value;
  }

  @Nullable T cached(int event) {
    T found = recent.get(event);
    return found == null ? chainEnds.get(event) : found;
  }

  void cache(Events<?> all, int event, T after) {
    if (all.chainPosition(event) > 0) {
      chainEnds.remove(all.parent(event, all.parentCount(event) - 1));
    }
    for (Map<Integer, T> cache : List.of(recent, chainEnds)) {
      cache.put(event, after);
      if (cache.size() > capacity) {
        cache.remove(cache.keySet().iterator().next());
      }
    }
  }

  /**
   * Adapts the cache to the number of events by which peers lag. Rare late events leave the cache
   * small.
   */
  void recordBatch(int added, int recomputedEvents, int size) {
    recomputed = Math.max(0, recomputed + recomputedEvents - (long) capacity * added);
    if (recomputed > (long) REPLAYS_MAX * size && capacity < size) {
      capacity *= 2;
      recomputed = 0;
    }
  }
}
