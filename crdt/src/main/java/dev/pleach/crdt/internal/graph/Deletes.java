package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.Events;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which deletes of a document count. A <em>delete</em> is an event whose last op clears the root.
 *
 * <p><b>Rule.</b> Whoever writes has the document as it was before their write. So a delete counts
 * at a version if it counts for each of the version's heads that is a write: in the past of that
 * head it counts, or another one that has seen as much. Heads that are deletes have no say; where
 * all are, all deletes count. A delete that does not count is <em>overruled</em>: somebody wrote
 * apart from it, and the document stays whole, until a delete that saw both. Events that are
 * skipped have a say for those who had seen them, and for no one else.
 *
 * <p><b>How it is kept.</b> If a delete counts, so do those before it in its chain. So the
 * overruled ones of a chain are its last, and the first of them says it all. Documents that nobody
 * has deleted cost two bits an event.
 */
public final class Deletes {
  private static final Map<Integer, Integer> NONE = Map.of();

  /** Events that count and that no other such event stands on. */
  private final BitSet heads = new BitSet();

  /** Events that leave nothing: deletes, and blocks without ops that join nothing but those. */
  private final BitSet empty = new BitSet();

  /** The deletes of each chain, in causal order. */
  private final Map<Integer, Ints> lines = new HashMap<>();

  /** By event, for its parents' version: the first overruled delete of each chain. */
  private final Map<Integer, Map<Integer, Integer>> overruledAt = new HashMap<>();

  /** The same for all events that count together. */
  private Map<Integer, Integer> overruled = NONE;

  /** True if one was overruled for the author of an event that counts. */
  private boolean hasCounted;

  Deletes copy() {
    Deletes copy = new Deletes();
    copy.heads.or(heads);
    copy.empty.or(empty);
    lines.forEach((chain, line) -> copy.lines.put(chain, line.copy()));
    copy.overruledAt.putAll(overruledAt); // what it holds never changes
    copy.overruled = overruled;
    copy.hasCounted = hasCounted;
    return copy;
  }

  /**
   * Takes in the events from a number on.
   *
   * @return true if what was merged before them must be merged anew: a delete counts no longer, or
   *     counts again, or one is overruled for the first time
   */
  public boolean advance(
      Events<Payload> events, Skips skips, int from, Predicate<Payload> isDelete) {
    boolean areContestedBefore = areContested();
    boolean wereContestedBefore = wereContested();
    for (int event = from; event < events.size(); event++) {
      add(events, skips.at(event), event, isDelete.test(events.op(event)));
    }
    if (lines.isEmpty()) {
      return false;
    }
    Map<Integer, Integer> before = overruled;
    overruled = overruled(events, heads.stream().boxed().toList());
    return from > 0
        && (areContestedBefore != areContested()
            || wereContestedBefore != wereContested()
            || firstDifference(before, overruled) < from);
  }

  private void add(Events<?> events, Skips.@Nullable Said skipped, int event, boolean isDelete) {
    if (events.counts(event)) {
      addHead(events, event);
    }
    if (lines.isEmpty() && !isDelete) {
      return;
    }
    List<Integer> seen = newestParents(events, skipped, event);
    Map<Integer, Integer> there = overruled(events, seen);
    if (!there.isEmpty()) {
      overruledAt.put(event, there);
      hasCounted |= events.counts(event);
    }
    if (isDelete) {
      lines.computeIfAbsent(events.chain(event), chain -> new Ints()).add(event);
    }
    boolean joinsNothing = !seen.isEmpty() && seen.stream().allMatch(empty::get);
    if (isDelete || (events.opCount(event) == 0 && joinsNothing)) {
      empty.set(event);
    }
  }

  private void addHead(Events<?> events, int event) {
    heads.set(event); // first: a set that is emptied looks at all its words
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

  /** True for the ops of a block that deletes the document. */
  public static boolean isDelete(List<Op> ops) {
    if (ops.isEmpty()) {
      return false;
    }
    Op last = ops.get(ops.size() - 1);
    return last.kind() == OpKind.CLEAR && last.container().parent().isEmpty();
  }

  /** The heads of the version that the event was written at, without what its author skipped. */
  private static List<Integer> newestParents(
      Events<?> events, Skips.@Nullable Said skipped, int event) {
    Set<Integer> parents = new LinkedHashSet<>();
    Deque<Integer> above = new ArrayDeque<>(List.of(event));
    Set<Integer> passed = new HashSet<>();
    while (!above.isEmpty()) {
      int at = above.remove();
      for (int i = 0; i < events.parentCount(at); i++) {
        int parent = events.parent(at, i);
        if (skipped == null || !skipped.contains(events, parent)) {
          parents.add(parent);
        } else if (passed.add(parent)) {
          above.add(parent);
        }
      }
    }
    return parents.stream()
        .filter(parent -> parents.stream().noneMatch(other -> events.isAncestor(parent, other)))
        .toList();
  }

  private Map<Integer, Integer> overruled(Events<?> events, List<Integer> version) {
    List<Integer> writes = version.stream().filter(head -> !empty.get(head)).toList();
    if (writes.isEmpty()) {
      return NONE;
    }
    Map<Integer, Integer> first = overruledAt.getOrDefault(writes.get(0), NONE);
    if (version.size() == 1) {
      return first;
    }
    Map<Integer, Integer> all = new HashMap<>(first);
    for (int write : writes) {
      overruledAt.getOrDefault(write, NONE).forEach((chain, at) -> all.merge(chain, at, Math::min));
    }
    for (int write : writes) {
      List<Integer> counted = countedAt(events, write);
      lines.forEach(
          (chain, line) -> {
            int there =
                version.stream().mapToInt(head -> events.known(head, chain)).max().orElse(0);
            int low = firstFrom(events, line, events.known(write, chain));
            int end = firstFrom(events, line, there);
            int high = end;
            while (low < high) {
              int middle = (low + high) >>> 1;
              if (counted.stream().anyMatch(one -> hasSeenAsMuch(events, one, line.get(middle)))) {
                low = middle + 1;
              } else {
                high = middle;
              }
            }
            if (low < end) {
              all.merge(chain, line.get(low), Math::min);
            }
          });
    }
    return all.equals(first) ? first : all;
  }

  /** Returns the newest delete of each chain that counts for a write. */
  private List<Integer> countedAt(Events<?> events, int write) {
    List<Integer> counted = new ArrayList<>();
    lines.forEach(
        (chain, line) -> {
          int last = firstFrom(events, line, events.known(write, chain)) - 1;
          while (last >= 0 && isOverruledAt(events, line.get(last), write)) {
            last--;
          }
          if (last >= 0) {
            counted.add(line.get(last));
          }
        });
    return counted;
  }

  /** True if all that one delete took away was taken away by the other, too. */
  private static boolean hasSeenAsMuch(Events<?> events, int delete, int other) {
    for (int i = 0; i < events.parentCount(other); i++) {
      if (!events.isAncestor(events.parent(other, i), delete)) {
        return false;
      }
    }
    return true;
  }

  /** The place in a line of the first delete that is not before a position in its chain. */
  private static int firstFrom(Events<?> events, Ints line, int position) {
    int low = 0;
    int high = line.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (events.chainPosition(line.get(middle)) < position) {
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

  /** True if a delete was ever overruled: then indexes may mean what the merged state does not. */
  public boolean areContested() {
    return !overruled.isEmpty() || !overruledAt.isEmpty();
  }

  /** The same of what counts alone: it may tell what is shown. */
  public boolean wereContested() {
    return !overruled.isEmpty() || hasCounted;
  }

  /** True if any delete was overruled for the author of the event. */
  public boolean areContestedAt(int event) {
    return !overruledAt.isEmpty() && overruledAt.containsKey(event);
  }

  /** True if the event is a delete, in the past of {@code at}, that did not count there. */
  boolean isOverruledAt(Events<?> events, int event, int at) {
    return isFrom(overruledAt.getOrDefault(at, NONE), events.chain(event), event);
  }

  /** True if the event is a delete that does not count now. */
  boolean isOverruled(Events<?> events, int event) {
    return isFrom(overruled, events.chain(event), event);
  }

  private boolean isFrom(Map<Integer, Integer> firsts, int chain, int event) {
    Integer first = firsts.get(chain);
    return first != null && event >= first && empty.get(event);
  }
}
