package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.IntList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

  /** The new events that follow all earlier events, and therefore start from the current value. */
  private final Set<Integer> followAll = new HashSet<>();

  JoinEvaluator(JoinCrdt<T, O> crdt, Joined<T> state, Events<O> all) {
    this.crdt = crdt;
    this.state = state;
    this.all = all;
  }

  void advance(int from) {
    int[] planned = plan(from);
    state.recordBatch(all.size() - from, planned.length - (all.size() - from), all.size());
    for (int event : planned) {
      T before = followAll.contains(event) ? state.value : crdt.initial();
      for (int parent : neededParents(event)) {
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
      for (int i = 0; i < all.parentCount(event); i++) {
        state.heads.remove(all.parent(event, i));
      }
      if (state.heads.isEmpty()) {
        followAll.add(event);
      }
      state.heads.add(event);
      planned.add(event);
    }
    for (int i = 0; i < planned.size(); i++) {
      for (int parent : neededParents(planned.get(i))) {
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

  /**
   * Omits a parent that is an ancestor of another parent, because the later value contains the
   * earlier value.
   */
  private int[] neededParents(int event) {
    int[] parents =
        IntStream.range(0, followAll.contains(event) ? 0 : all.parentCount(event))
            .map(i -> all.parent(event, i))
            .distinct()
            .toArray();
    return Arrays.stream(parents)
        .filter(parent -> Arrays.stream(parents).noneMatch(other -> all.isAncestor(parent, other)))
        .toArray();
  }
}
