package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.IntList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Applies one batch of events to a {@link Joined}, and retains each intermediate value only until
 * its last child has been applied.
 */
final class JoinEvaluator<T, O> {
  private final JoinCrdt<T, O> crdt;
  private final Joined<T> state;
  private final Events<O> all;
  private final Map<Integer, T> values = new HashMap<>();

  /** For each needed event, the last event of this batch that needs its value. */
  private final Map<Integer, Integer> lastUses = new HashMap<>();

  JoinEvaluator(JoinCrdt<T, O> crdt, Joined<T> state, Events<O> all) {
    this.crdt = crdt;
    this.state = state;
    this.all = all;
  }

  void advance(int from) {
    int[] planned = plan(from);
    state.recordBatch(all.size() - from, planned.length - (all.size() - from), all.size());
    for (int event : planned) {
      T before = crdt.initial();
      for (int parent : parentsOf(event)) {
        before =
            crdt.join()
                .apply(
                    before,
                    Objects.requireNonNull(
                        lastUses.remove(parent, event)
                            ? values.remove(parent)
                            : values.get(parent)));
      }
      T after = all.counts(event) ? crdt.apply().apply(before, all.op(event), all, event) : before;
      if (lastUses.containsKey(event)) {
        values.put(event, after);
      }
      if (event >= from) {
        state.cache(all, event, after);
        state.value = crdt.join().apply(state.value, after);
      }
    }
  }

  /** Returns the new events and their ancestors up to the cached ones, in ascending order. */
  private int[] plan(int from) {
    IntList planned = new IntList();
    for (int event = from; event < all.size(); event++) {

      planned.add(event);
    }
    for (int i = 0; i < planned.size(); i++) {
      for (int parent : parentsOf(planned.get(i))) {
        if (parent < from && !lastUses.containsKey(parent)) {
          T cached = state.cached(parent);
          if (cached == null) {
            planned.add(parent);
          } else {
            values.put(parent, cached);
          }
        }
        lastUses.merge(parent, planned.get(i), Math::max);
      }
    }
    int[] sorted = planned.toArray();
    Arrays.sort(sorted);
    return sorted;
  }

  private int[] parentsOf(int event) {
    return IntStream.range(0, all.parentCount(event))
        .map(i -> all.parent(event, i))
        .distinct()
        .toArray();
  }
}
