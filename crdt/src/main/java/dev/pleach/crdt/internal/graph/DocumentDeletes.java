package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Determines which deletes of a document take effect. A <em>delete</em> is an event whose last op
 * clears the root.
 *
 * <p><b>Rule.</b> An author who writes to a document preserves the document as it was before the
 * write. A delete therefore takes effect at a version only if it takes effect for every head of the
 * version that is a write. That is the case if the past of the head contains an effective delete
 * that is either this delete or another delete that has seen at least as much. Heads that are
 * deletes are ignored, and if all heads are deletes, all deletes take effect. A delete that does
 * not take effect is <em>overridden</em>: another author wrote concurrently, and the document stays
 * intact until a delete that has seen both. A skipped event is considered only for the authors who
 * had seen it.
 *
 * <p>Under the current merge rules, {@link Incarnations} then hides the content that no concurrent
 * writer had seen.
 *
 * <p><b>Representation.</b> If a delete takes effect, so do the earlier deletes in its chain. The
 * overridden deletes are therefore a suffix of the deletes of each chain, and only the first one is
 * stored. A document that has never been deleted costs two bits per event.
 */
public final class DocumentDeletes {
  private static final Map<Integer, Integer> NONE = Map.of();

  /** The heads among the events that are not skipped. */
  private final BitSet heads = new BitSet();

  /**
   * The events that leave the document empty: deletes, and blocks without ops that merge only such
   * events.
   */
  private final BitSet empty = new BitSet();

  /** The deletes of each chain, in causal order. */
  private final Map<Integer, IntList> deletesByChain = new HashMap<>();

  /**
   * For each event, the first overridden delete of each chain at the version of the event's
   * parents.
   */
  private final Map<Integer, Map<Integer, Integer>> overriddenAt = new HashMap<>();

  /**
   * The first overridden delete of each chain at the version of all events that are not skipped.
   */
  private Map<Integer, Integer> overridden = NONE;

  /**
   * True if a delete was overridden in the version seen by the author of an event that is not
   * skipped.
   */
  private boolean wasOverriddenInEffectiveEvent;

  /** True if a cached snapshot may depend on {@link #anyOverriddenIgnoringSkipped}. */
  private boolean hasDependentSnapshot;

  DocumentDeletes copy() {
    DocumentDeletes copy = new DocumentDeletes();
    copy.heads.or(heads);
    copy.empty.or(empty);
    deletesByChain.forEach(
        (chain, chainDeletes) -> copy.deletesByChain.put(chain, chainDeletes.copy()));
    copy.overriddenAt.putAll(overriddenAt); // the inner maps are never modified
    copy.overridden = overridden;
    copy.hasDependentSnapshot = hasDependentSnapshot;
    copy.wasOverriddenInEffectiveEvent = wasOverriddenInEffectiveEvent;
    return copy;
  }

  /**
   * Processes the events from number {@code from} on.
   *
   * @return true if the earlier events must be merged again, because a delete no longer takes
   *     effect, takes effect again, or is the first to be overridden while the merged state depends
   *     on that fact
   */
  public boolean advance(
      Events<Payload> events, SkipTracker skips, int from, Predicate<Payload> isDelete) {
    boolean anyOverriddenBefore = anyOverridden();
    boolean anyOverriddenIgnoringSkippedBefore = hasEffectiveOverride();
    boolean dependsOnDeletes = hasAny() || hasDependentSnapshot;
    for (int event = from; event < events.size(); event++) {
      add(events, skips.at(event), event, isDelete.test(events.op(event)));
    }
    if (deletesByChain.isEmpty()) {
      return false;
    }
    Map<Integer, Integer> before = overridden;
    overridden = findOverridden(events, heads.stream().boxed().toList());
    return from > 0
        && dependsOnDeletes
        && (anyOverriddenBefore != anyOverridden()
            || anyOverriddenIgnoringSkippedBefore != hasEffectiveOverride()
            || firstDifference(before, overridden) < from);
  }

  private void add(
      Events<?> events, SkipTracker.@Nullable SkipSet skipped, int event, boolean isDelete) {
    if (events.counts(event)) {
      addHead(events, event);
    }
    if (deletesByChain.isEmpty() && !isDelete) {
      return;
    }
    List<Integer> seen =
        newestParents(events, parent -> skipped != null && skipped.contains(events, parent), event);
    Map<Integer, Integer> atVersion = findOverridden(events, seen);
    if (!atVersion.isEmpty()) {
      overriddenAt.put(event, atVersion);
      wasOverriddenInEffectiveEvent |= events.counts(event);
    }
    if (isDelete) {
      deletesByChain.computeIfAbsent(events.chain(event), _ -> new IntList()).add(event);
    }
    boolean mergesOnlyEmpty = !seen.isEmpty() && seen.stream().allMatch(empty::get);
    if (isDelete || (events.opCount(event) == 0 && mergesOnlyEmpty)) {
      empty.set(event);
    }
  }

  private void addHead(Events<?> events, int event) {
    heads.set(event); // set first: emptying a BitSet scans all its words
    for (int i = 0; i < events.parentCount(event); i++) {
      int parent = events.parent(event, i);
      if (events.counts(parent)) {
        heads.clear(parent);
      } else {
        heads.stream()
            .filter(head -> events.isAncestor(head, event))
            .boxed()
            .toList()
            .forEach(heads::clear);
      }
    }
  }

  /** Returns true if a new event has all processed events in its past. */
  public boolean followsAllHeads(Events<?> events, int event) {
    return heads.stream().allMatch(head -> events.isAncestor(head, event));
  }

  /** Returns true if any event is a delete, whether or not the delete takes effect. */
  public boolean hasAny() {
    return !deletesByChain.isEmpty();
  }

  /** Returns true if the ops are those of a block that deletes the document. */
  public static boolean isDelete(List<Op> ops) {
    if (ops.isEmpty()) {
      return false;
    }
    Op last = ops.get(ops.size() - 1);
    return last.kind() == OpKind.CLEAR && last.container().parent().isEmpty();
  }

  /**
   * Returns the heads of the version at which the event was written, excluding the events that its
   * author had skipped.
   */
  static List<Integer> newestParents(Events<?> events, IntPredicate isSkipped, int event) {
    if (events.parentCount(event) == 1 && !isSkipped.test(events.parent(event, 0))) {
      return List.of(events.parent(event, 0));
    }
    Set<Integer> parents = new LinkedHashSet<>();
    Deque<Integer> queue = new ArrayDeque<>(List.of(event));
    Set<Integer> visited = new HashSet<>();
    while (!queue.isEmpty()) {
      int at = queue.remove();
      for (int i = 0; i < events.parentCount(at); i++) {
        int parent = events.parent(at, i);
        if (!isSkipped.test(parent)) {
          parents.add(parent);
        } else if (visited.add(parent)) {
          queue.add(parent);
        }
      }
    }
    return parents.stream()
        .filter(parent -> parents.stream().noneMatch(other -> events.isAncestor(parent, other)))
        .toList();
  }

  private Map<Integer, Integer> findOverridden(Events<?> events, List<Integer> version) {
    List<Integer> writes = version.stream().filter(head -> !empty.get(head)).toList();
    if (writes.isEmpty()) {
      return NONE;
    }
    Map<Integer, Integer> first = overriddenAt.getOrDefault(writes.get(0), NONE);
    if (version.size() == 1) {
      return first;
    }
    Map<Integer, Integer> all = new HashMap<>(first);
    for (int write : writes) {
      overriddenAt
          .getOrDefault(write, NONE)
          .forEach((chain, at) -> all.merge(chain, at, Math::min));
    }
    for (int write : writes) {
      List<Integer> effective = effectiveDeletesAt(events, write);
      deletesByChain.forEach(
          (chain, chainDeletes) -> {
            int atVersion =
                version.stream().mapToInt(head -> events.known(head, chain)).max().orElse(0);
            int low = firstFrom(events, chainDeletes, events.known(write, chain));
            int end = firstFrom(events, chainDeletes, atVersion);
            int high = end;
            while (low < high) {
              int middle = (low + high) >>> 1;
              if (effective.stream()
                  .anyMatch(one -> hasSeenAsMuch(events, one, chainDeletes.get(middle)))) {
                low = middle + 1;
              } else {
                high = middle;
              }
            }
            if (low < end) {
              all.merge(chain, chainDeletes.get(low), Math::min);
            }
          });
    }
    return all.equals(first) ? first : all;
  }

  /** Returns the newest delete of each chain that takes effect for a write. */
  private List<Integer> effectiveDeletesAt(Events<?> events, int write) {
    List<Integer> effective = new ArrayList<>();
    deletesByChain.forEach(
        (chain, chainDeletes) -> {
          int firstOverridden =
              overriddenAt.getOrDefault(write, NONE).getOrDefault(chain, Integer.MAX_VALUE);
          int last =
              Math.min(
                      firstFrom(events, chainDeletes, events.known(write, chain)),
                      chainDeletes.countBelow(firstOverridden))
                  - 1;
          if (last >= 0) {
            effective.add(chainDeletes.get(last));
          }
        });
    return effective;
  }

  /** Returns true if {@code delete} removed everything that {@code other} removed. */
  private static boolean hasSeenAsMuch(Events<?> events, int delete, int other) {
    for (int i = 0; i < events.parentCount(other); i++) {
      if (!events.isAncestor(events.parent(other, i), delete)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the index, among the deletes of a chain, of the first delete at or after the given
   * chain position.
   */
  private static int firstFrom(Events<?> events, IntList chainDeletes, int position) {
    int low = 0;
    int high = chainDeletes.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (events.chainPosition(chainDeletes.get(middle)) < position) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static int firstDifference(Map<Integer, Integer> one, Map<Integer, Integer> other) {
    Map<Integer, Integer> joined = new HashMap<>(one);
    other.forEach((chain, at) -> joined.merge(chain, at, Math::min));
    return joined.entrySet().stream()
        .filter(
            entry ->
                !entry.getValue().equals(one.get(entry.getKey()))
                    || !entry.getValue().equals(other.get(entry.getKey())))
        .mapToInt(Map.Entry::getValue)
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  /**
   * Returns true if a delete was ever overridden, in which case indexes may refer to a state that
   * differs from the merged state.
   */
  public boolean anyOverridden() {
    return !overridden.isEmpty() || !overriddenAt.isEmpty();
  }

  /**
   * Returns true if a delete was ever overridden, considering only the events that are not skipped.
   * Unlike {@link #anyOverridden}, this result may be used to decide what is visible.
   */
  public boolean anyOverriddenIgnoringSkipped() {
    hasDependentSnapshot = true;
    return hasEffectiveOverride();
  }

  private boolean hasEffectiveOverride() {
    return !overridden.isEmpty() || wasOverriddenInEffectiveEvent;
  }

  /** Returns true if any delete was overridden in the version that the author of the event saw. */
  public boolean anyOverriddenAt(int event) {
    return !overriddenAt.isEmpty() && overriddenAt.containsKey(event);
  }

  /**
   * Returns true if the event is a delete in the causal past of {@code at} that was overridden at
   * that version.
   */
  boolean isOverriddenAt(Events<?> events, int event, int at) {
    return isFrom(overriddenAt.getOrDefault(at, NONE), events.chain(event), event);
  }

  /**
   * Returns true if the authors of an event and of its only parent saw the same deletes as
   * overridden.
   */
  boolean overridesSame(int event, int parent) {
    if (!anyOverriddenAt(event)) {
      return !anyOverriddenAt(parent);
    }
    return !empty.get(parent) && agreeOnCommonDeletes(event, parent);
  }

  /**
   * Returns true only if each delete in the past of both events is overridden for both or for
   * neither.
   */
  public boolean agreeOnCommonDeletes(int event, int other) {
    return Objects.equals(overriddenAt.get(event), overriddenAt.get(other));
  }

  /** Returns true if the event is a delete that is currently overridden. */
  boolean isOverridden(Events<?> events, int event) {
    return isFrom(overridden, events.chain(event), event);
  }

  private boolean isFrom(Map<Integer, Integer> firsts, int chain, int event) {
    Integer first = firsts.get(chain);
    return first != null && event >= first && empty.get(event);
  }

  /** Returns true for a delete, and for a block without ops that merges only deletes. */
  public boolean isEmptyAfter(int event) {
    return empty.get(event);
  }

  void transfer(StateCodec codec) {
    codec.transfer(heads);
    codec.transfer(empty);
    wasOverriddenInEffectiveEvent = codec.transfer(wasOverriddenInEffectiveEvent);
    codec.entries(
        deletesByChain, 0, codec::transfer, _ -> new IntList(), list -> list.transfer(codec));
    overridden = transferFirsts(codec, overridden);
    // Many events have the same overridden deletes.
    Map<Map<Integer, Integer>, BitSet> eventsByFirsts = new HashMap<>();
    overriddenAt.forEach(
        (event, firsts) -> eventsByFirsts.computeIfAbsent(firsts, _ -> new BitSet()).set(event));
    codec.entries(
        eventsByFirsts,
        NONE,
        firsts -> transferFirsts(codec, firsts),
        _ -> new BitSet(),
        codec::transfer);
    eventsByFirsts.forEach(
        (firsts, all) -> all.stream().forEach(event -> overriddenAt.put(event, firsts)));
  }

  private static Map<Integer, Integer> transferFirsts(
      StateCodec codec, Map<Integer, Integer> firsts) {
    Map<Integer, Integer> copy = new HashMap<>(firsts);
    codec.entries(copy, 0, codec::transfer, _ -> 0, codec::transfer);
    return copy;
  }
}
