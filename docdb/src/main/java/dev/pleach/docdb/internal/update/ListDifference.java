package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Applies the changes that a caller made in a copy of a list to the current state of the list.
 * Changed, removed and inserted elements are located again in the current list, so that the
 * elements of other writers are preserved.
 */
final class ListDifference {
  /**
   * The maximum number of element pairs that are compared. In longer lists, the entire differing
   * range is treated as one change.
   */
  private static final long PAIRS_MAX = 1_000_000;

  /** The index that marks an inserted element. */
  private static final int NEW = Integer.MIN_VALUE;

  /** The index that marks an element that others have removed and that is unchanged in the copy. */
  private static final int GONE = Integer.MIN_VALUE + 1;

  private ListDifference() {}

  /**
   * Returns true if both the original and the changed value are lists, and the target is a list or
   * is missing.
   */
  static boolean isOfLists(UpdateTarget place, Optional<Value> seen, Optional<Value> changed) {
    Predicate<Value> isList = Value.ListValue.class::isInstance;
    return seen.filter(isList).isPresent()
        && changed.filter(isList).isPresent()
        && place.current().filter(isList.negate()).isEmpty();
  }

  private static List<Value> items(Optional<Value> list) {
    return list.map(value -> ((Value.ListValue) value).values()).orElse(List.of());
  }

  /**
   * Applies the change of a list to its target. An element that others have changed or removed
   * since the copy was read is left alone. If the copy also changed that element, the element is
   * inserted again, so that no change is lost. An element that was reordered is moved, which
   * preserves concurrent writes to the element.
   */
  static void write(
      UpdateTarget place, Optional<Value> seen, Optional<Value> changed, Optional<Value> known) {
    List<Value> before = items(seen);
    List<Value> after = items(changed);
    if (place.current().isEmpty() && !before.isEmpty()) {
      create(place, after);
      return;
    }
    List<Value> current = known(place, known);
    List<Value> from = identities(before);
    List<Value> to = identities(after);
    int[] here = equalIn(from, identities(current));
    findMoved(before, current, here);
    int[] wanted = equalIn(from, to);
    pairChanged(wanted, before, after);
    int[] elements = new int[after.size()]; // the current index of each element, or NEW
    boolean[] isMoved = new boolean[after.size()];
    Arrays.fill(elements, NEW);
    pairMoved(from, to, wanted, isMoved);
    boolean[] isGone = new boolean[current.size()];
    for (int i = 0; i < before.size(); i++) {
      boolean isHere = here[i] >= 0;
      if (wanted[i] >= 0) {
        Value element = after.get(wanted[i]);
        elements[wanted[i]] = isHere ? here[i] : element.equals(before.get(i)) ? GONE : NEW;
        if (isHere) {
          UpdateTarget there = place.child(Integer.toString(here[i]));
          Difference.write(
              there,
              Optional.of(before.get(i)),
              Optional.of(element),
              Optional.of(current.get(here[i])));
        }
      } else if (isHere && current.get(here[i]).equals(before.get(i))) {
        isGone[here[i]] = true;
      }
    }
    Map<Integer, List<Integer>> added = added(elements, isMoved);
    rearrange(place, isGone, added, after);
    move(place, order(isGone, added), elements, isMoved);
  }

  /**
   * Creates a list whose original value was a default value that is not stored. If two devices both
   * write the default elements, the elements must not be duplicated.
   */
  private static void create(UpdateTarget place, List<Value> elements) {
    if (new HashSet<>(elements).size() == elements.size()) {
      place.pushOnce(elements);
    } else {
      place.set(Value.of(elements));
    }
  }

  /**
   * Returns the stored elements as the application reads them. The application's class may have
   * reordered the elements, so a mapped element replaces the stored element at the same index only
   * if the two are consistent.
   */
  private static List<Value> known(UpdateTarget place, Optional<Value> known) {
    List<Value> stored = items(place.current());
    List<Value> read = items(known.filter(Value.ListValue.class::isInstance));
    if (read.size() != stored.size()) {
      return stored;
    }
    return IntStream.range(0, stored.size())
        .mapToObj(i -> agree(stored.get(i), read.get(i)) ? read.get(i) : stored.get(i))
        .toList();
  }

  /**
   * Returns true if a mapped value is consistent with a stored value. A stored null is consistent
   * with any value, because a stored null is also read as a default value.
   */
  private static boolean agree(Value stored, Value read) {
    if (PathValues.isObject(stored) && PathValues.isObject(read)) {
      Map<String, Value> fields = ((Value.MapValue) stored).entries();
      return ((Value.MapValue) read)
          .entries().entrySet().stream()
              .allMatch(
                  one -> agree(fields.getOrDefault(one.getKey(), Value.NULL), one.getValue()));
    }
    if (stored instanceof Value.ListValue one && read instanceof Value.ListValue other) {
      return one.values().size() == other.values().size()
          && IntStream.range(0, one.values().size())
              .allMatch(i -> agree(one.values().get(i), other.values().get(i)));
    }
    return stored.equals(Value.NULL) || stored.equals(read);
  }

  private static List<Value> identities(List<Value> elements) {
    return elements.stream().map(one -> ElementIds.of(one).orElse(one)).toList();
  }

  /** Finds the current indexes of the elements with ids that others have moved. */
  private static void findMoved(List<Value> before, List<Value> current, int[] here) {
    boolean[] isFound = new boolean[current.size()];
    Arrays.stream(here).filter(at -> at >= 0).forEach(at -> isFound[at] = true);
    Map<Value, Integer> others = new HashMap<>();
    IntStream.range(0, current.size())
        .filter(at -> !isFound[at])
        .forEach(at -> ElementIds.of(current.get(at)).ifPresent(id -> others.put(id, at)));
    for (int i = 0; i < here.length; i++) {
      if (here[i] < 0) {
        here[i] = ElementIds.of(before.get(i)).map(others::remove).orElse(-1);
      }
    }
  }

  /**
   * Returns the inserted elements, grouped by insertion index. Each element is inserted after the
   * element that precedes it in the copy.
   */
  private static Map<Integer, List<Integer>> added(int[] elements, boolean[] isMoved) {
    Map<Integer, List<Integer>> added = new HashMap<>();
    int place = 0;
    for (int i = 0; i < elements.length; i++) {
      if (elements[i] == NEW) {
        added.computeIfAbsent(place, at -> new ArrayList<>()).add(i);
      } else if (!isMoved[i]) {
        place = Math.max(place, elements[i] + 1);
      }
    }
    return added;
  }

  /**
   * Removes and inserts elements from the end of the list backwards, so that earlier indexes stay
   * valid.
   */
  private static void rearrange(
      UpdateTarget place, boolean[] isGone, Map<Integer, List<Integer>> added, List<Value> after) {
    for (int at = isGone.length; at >= 0; at--) {
      if (at < isGone.length && isGone[at]) {
        place.remove(at, 1);
      }
      if (added.containsKey(at)) {
        place.insert(at, added.getOrDefault(at, List.of()).stream().map(after::get).toList());
      }
    }
  }

  /**
   * Returns the order of the list after removals and insertions. An existing element is represented
   * by its former index, and an inserted element by its {@link #name}.
   */
  private static List<Integer> order(boolean[] isGone, Map<Integer, List<Integer>> added) {
    List<Integer> order = new ArrayList<>();
    for (int at = 0; at <= isGone.length; at++) {
      added.getOrDefault(at, List.of()).forEach(one -> order.add(name(one)));
      if (at < isGone.length && !isGone[at]) {
        order.add(at);
      }
    }
    return order;
  }

  private static int name(int added) {
    return -1 - added;
  }

  /** Moves each reordered element directly after the element that must precede it. */
  private static void move(
      UpdateTarget place, List<Integer> order, int[] elements, boolean[] isMoved) {
    int last = NEW;
    for (int i = 0; i < elements.length; i++) {
      if (elements[i] == GONE) {
        continue;
      }
      Integer element = elements[i] == NEW ? name(i) : elements[i];
      if (isMoved[i]) {
        int from = order.indexOf(element);
        order.remove(from);
        int to = last == NEW ? 0 : order.indexOf(last) + 1;
        order.add(to, element);
        if (from != to) {
          place.move(from, to);
        }
      }
      last = element;
    }
  }

  /** Detects moves by pairing removed elements with equal inserted elements. */
  private static void pairMoved(
      List<Value> before, List<Value> after, int[] wanted, boolean[] isMoved) {
    boolean[] isPaired = new boolean[after.size()];
    Arrays.stream(wanted).filter(partner -> partner >= 0).forEach(at -> isPaired[at] = true);
    Map<Value, Deque<Integer>> added = new HashMap<>();
    for (int i = 0; i < after.size(); i++) {
      if (!isPaired[i]) {
        added.computeIfAbsent(after.get(i), any -> new ArrayDeque<>()).add(i);
      }
    }
    List<Integer> gone = new ArrayList<>();
    for (int i = 0; i < before.size() && !added.isEmpty(); i++) {
      Deque<Integer> equal = added.get(before.get(i));
      if (wanted[i] < 0 && equal != null && !equal.isEmpty()) {
        wanted[i] = equal.remove();
        isMoved[wanted[i]] = true;
      } else if (wanted[i] < 0) {
        gone.add(i);
      }
    }
    List<Integer> left = new ArrayList<>();
    added.values().forEach(left::addAll);
    if ((long) gone.size() * left.size() <= PAIRS_MAX) {
      pairExtended(before, after, wanted, isMoved, gone, left);
    }
  }

  /**
   * Pairs a removed object with an inserted object that only adds or only removes fields. The two
   * are treated as the same element.
   */
  private static void pairExtended(
      List<Value> before,
      List<Value> after,
      int[] wanted,
      boolean[] isMoved,
      List<Integer> gone,
      List<Integer> left) {
    Collections.sort(left);
    for (int i : gone) {
      Optional<Integer> same =
          left.stream().filter(at -> isPartOfOther(before.get(i), after.get(at))).findFirst();
      if (same.isPresent()) {
        left.remove(same.get());
        wanted[i] = same.get();
        isMoved[wanted[i]] = true;
      }
    }
  }

  private static boolean isPartOfOther(Value one, Value other) {
    return PathValues.isObject(one)
        && PathValues.isObject(other)
        && (holds((Value.MapValue) one, (Value.MapValue) other)
            || holds((Value.MapValue) other, (Value.MapValue) one));
  }

  private static boolean holds(Value.MapValue all, Value.MapValue some) {
    return !some.entries().isEmpty()
        && all.entries().entrySet().containsAll(some.entries().entrySet());
  }

  /**
   * Returns, for each element of {@code from}, the index of its match in {@code to} according to
   * the longest common subsequence, or -1 if the element has no match.
   */
  static int[] equalIn(List<Value> from, List<Value> to) {
    int[] partners = new int[from.size()];
    Arrays.fill(partners, -1);
    int start = 0;
    while (start < Math.min(from.size(), to.size()) && from.get(start).equals(to.get(start))) {
      partners[start] = start;
      start++;
    }
    int end = 0;
    while (end < Math.min(from.size(), to.size()) - start
        && from.get(from.size() - 1 - end).equals(to.get(to.size() - 1 - end))) {
      end++;
      partners[from.size() - end] = to.size() - end;
    }
    List<Value> left = from.subList(start, from.size() - end);
    List<Value> right = to.subList(start, to.size() - end);
    if ((long) left.size() * right.size() <= PAIRS_MAX) {
      pairEqual(left, right, start, partners);
    }
    return partners;
  }

  private static void pairEqual(List<Value> left, List<Value> right, int start, int[] partners) {
    int[][] common = new int[left.size() + 1][right.size() + 1];
    for (int i = left.size() - 1; i >= 0; i--) {
      for (int j = right.size() - 1; j >= 0; j--) {
        common[i][j] =
            left.get(i).equals(right.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    int i = 0;
    int j = 0;
    while (i < left.size() && j < right.size()) {
      if (left.get(i).equals(right.get(j))) {
        partners[start + i++] = start + j++;
      } else if (common[i + 1][j] >= common[i][j + 1]) {
        i++;
      } else {
        j++;
      }
    }
  }

  /**
   * Pairs the elements that were changed in place. If the gap between two matches has the same
   * length in both lists, the elements in the gap are paired by position, unless both elements have
   * ids.
   */
  private static void pairChanged(int[] partners, List<Value> before, List<Value> after) {
    int size = after.size();
    int from = 0;
    int to = 0;
    for (int i = 0; i <= partners.length; i++) {
      int partner = i < partners.length ? partners[i] : size;
      if (partner >= 0) {
        if (i - from == partner - to) {
          for (int k = from; k < i; k++) {
            int other = to + k - from;
            boolean haveIds =
                ElementIds.of(before.get(k)).isPresent()
                    && ElementIds.of(after.get(other)).isPresent();
            partners[k] = haveIds ? -1 : other;
          }
        }
        from = i + 1;
        to = partner + 1;
      }
    }
  }

  /**
   * Applies the change of a list that represents a set. A member that several writers add occurs
   * only once, and a removed member is removed at every index.
   */
  static void writeSet(
      UpdateTarget place, Optional<Value> seen, Optional<Value> changed, Optional<Value> known) {
    if (!isOfLists(place, changed, changed)) {
      Difference.write(place, seen, changed, known);
      return;
    }
    List<Value> before = items(seen.filter(Value.ListValue.class::isInstance));
    List<Value> after = items(changed);
    List<Value> current = known(place, known);
    for (int at = current.size() - 1; at >= 0; at--) {
      if (before.contains(current.get(at)) && !after.contains(current.get(at))) {
        place.remove(at, 1);
      }
    }
    place.pushOnce(after.stream().filter(value -> !current.contains(value)).toList());
  }
}
