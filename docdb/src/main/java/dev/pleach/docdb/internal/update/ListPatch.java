package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.SetLists;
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
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Applies the changes that a caller made in a copy of a list to the current state of the list.
 * Changed, removed and inserted elements are located again in the current list, so that the
 * elements of other writers are preserved.
 */
final class ListPatch {
  /**
   * The maximum number of element pairs that are compared. In longer lists, the entire differing
   * range is treated as one change.
   */
  private static final long PAIRS_MAX = 1_000_000;

  /** The index that marks an inserted element. */
  private static final int NEW = Integer.MIN_VALUE;

  /** The index that marks an element that others have removed and that is unchanged in the copy. */
  private static final int REMOVED = Integer.MIN_VALUE + 1;

  private ListPatch() {}

  /**
   * Returns true if both the original and the changed value are lists, and the target is a list or
   * is missing.
   */
  static boolean isListChange(
      UpdateTarget target, Optional<Value> original, Optional<Value> changed) {
    Predicate<Value> isList = Value.ListValue.class::isInstance;
    return original.filter(isList).isPresent()
        && changed.filter(isList).isPresent()
        && target.current().filter(isList.negate()).isEmpty();
  }

  /** Returns the elements, or an empty list if the value is no list. */
  static List<Value> items(Optional<Value> value) {
    return value.orElse(Value.NULL) instanceof Value.ListValue list ? list.values() : List.of();
  }

  /**
   * Applies the change of a list to its target. An element that others have changed or removed
   * since the copy was read is left alone. If the copy also changed that element, the element is
   * inserted again, so that no change is lost. An element that was reordered is moved, which
   * preserves concurrent writes to the element.
   */
  static void apply(
      ValuePatch patch,
      UpdateTarget target,
      Optional<Value> original,
      Optional<Value> changed,
      Optional<Value> mapped) {
    if (target.current().isEmpty() && !items(original).isEmpty()) {
      create(target, items(original), items(changed));
      return;
    }
    SetLists sets = patch.sets();
    List<Value> read = new MappedValues(sets).ofList(items(target.current()), items(mapped));
    List<Value> before = items(original).stream().map(sets::sorted).toList();
    List<Value> after = items(changed).stream().map(sets::sorted).toList();
    List<Value> current = read.stream().map(sets::sorted).toList();
    List<Value> from = identities(before);
    List<Value> to = identities(after);
    int[] currentIndexes = matchIndexes(from, identities(current));
    findMoved(before, current, currentIndexes);
    int[] newIndexes = matchIndexes(from, to);
    pairChanged(newIndexes, before, after);
    int[] elements = new int[after.size()]; // the current index of each element, or NEW
    boolean[] isMoved = new boolean[after.size()];
    Arrays.fill(elements, NEW);
    pairMoved(from, to, newIndexes, isMoved);
    boolean[] isRemoved = new boolean[current.size()];
    for (int i = 0; i < before.size(); i++) {
      boolean isPresent = currentIndexes[i] >= 0;
      if (newIndexes[i] >= 0) {
        Value element = after.get(newIndexes[i]);
        elements[newIndexes[i]] =
            isPresent ? currentIndexes[i] : element.equals(before.get(i)) ? REMOVED : NEW;
        if (isPresent) {
          UpdateTarget elementTarget = target.child(Integer.toString(currentIndexes[i]));
          patch.apply(
              elementTarget,
              Optional.of(items(original).get(i)),
              Optional.of(items(changed).get(newIndexes[i])),
              Optional.of(read.get(currentIndexes[i])));
        }
      } else if (isPresent && current.get(currentIndexes[i]).equals(before.get(i))) {
        isRemoved[currentIndexes[i]] = true;
      }
    }
    Map<Integer, List<Integer>> added = groupInsertions(elements, isMoved);
    removeAndInsert(target, isRemoved, added, items(changed));
    move(target, resultingOrder(isRemoved, added), elements, isMoved);
  }

  /**
   * Creates a list whose original value was a default value that is not stored. If two devices both
   * write the default elements, the elements must not be duplicated.
   */
  static void create(UpdateTarget target, List<Value> defaults, List<Value> elements) {
    Set<Value> unwritten = new HashSet<>(defaults);
    if (unwritten.size() < defaults.size()) {
      target.set(Value.of(elements));
      return;
    }
    if (elements.isEmpty()) {
      target.push(elements);
    }
    for (Value element : elements) {
      if (unwritten.remove(element)) {
        target.pushOnce(List.of(element));
      } else {
        target.push(List.of(element));
      }
    }
  }

  private static List<Value> identities(List<Value> elements) {
    return elements.stream().map(one -> ElementIds.of(one).orElse(one)).toList();
  }

  /** Finds the current indexes of the elements with ids that others have moved. */
  private static void findMoved(List<Value> before, List<Value> current, int[] currentIndexes) {
    boolean[] isFound = new boolean[current.size()];
    Arrays.stream(currentIndexes).filter(at -> at >= 0).forEach(at -> isFound[at] = true);
    Map<Value, Integer> others = new HashMap<>();
    IntStream.range(0, current.size())
        .filter(at -> !isFound[at])
        .forEach(at -> ElementIds.of(current.get(at)).ifPresent(id -> others.put(id, at)));
    for (int i = 0; i < currentIndexes.length; i++) {
      if (currentIndexes[i] < 0) {
        currentIndexes[i] = ElementIds.of(before.get(i)).map(others::remove).orElse(-1);
      }
    }
  }

  /**
   * Returns the inserted elements, grouped by insertion index. Each element is inserted after the
   * element that precedes it in the copy.
   */
  private static Map<Integer, List<Integer>> groupInsertions(int[] elements, boolean[] isMoved) {
    Map<Integer, List<Integer>> added = new HashMap<>();
    int target = 0;
    for (int i = 0; i < elements.length; i++) {
      if (elements[i] == NEW) {
        added.computeIfAbsent(target, _ -> new ArrayList<>()).add(i);
      } else if (!isMoved[i]) {
        target = Math.max(target, elements[i] + 1);
      }
    }
    return added;
  }

  /**
   * Removes and inserts elements from the end of the list backwards, so that earlier indexes stay
   * valid.
   */
  private static void removeAndInsert(
      UpdateTarget target,
      boolean[] isRemoved,
      Map<Integer, List<Integer>> added,
      List<Value> after) {
    for (int at = isRemoved.length; at >= 0; at--) {
      if (at < isRemoved.length && isRemoved[at]) {
        target.remove(at, 1);
      }
      if (added.containsKey(at)) {
        target.insert(at, added.getOrDefault(at, List.of()).stream().map(after::get).toList());
      }
    }
  }

  /**
   * Returns the order of the list after removals and insertions. An existing element is represented
   * by its former index, and an inserted element by its {@link #insertionMarker}.
   */
  private static List<Integer> resultingOrder(
      boolean[] isRemoved, Map<Integer, List<Integer>> added) {
    List<Integer> order = new ArrayList<>();
    for (int at = 0; at <= isRemoved.length; at++) {
      added.getOrDefault(at, List.of()).forEach(one -> order.add(insertionMarker(one)));
      if (at < isRemoved.length && !isRemoved[at]) {
        order.add(at);
      }
    }
    return order;
  }

  private static int insertionMarker(int added) {
    return -1 - added;
  }

  /** Moves each reordered element directly after the element that must precede it. */
  private static void move(
      UpdateTarget target, List<Integer> order, int[] elements, boolean[] isMoved) {
    int last = NEW;
    for (int i = 0; i < elements.length; i++) {
      if (elements[i] == REMOVED) {
        continue;
      }
      Integer element = elements[i] == NEW ? insertionMarker(i) : elements[i];
      if (isMoved[i]) {
        int from = order.indexOf(element);
        order.remove(from);
        int to = last == NEW ? 0 : order.indexOf(last) + 1;
        order.add(to, element);
        if (from != to) {
          target.move(from, to);
        }
      }
      last = element;
    }
  }

  /** Detects moves by pairing removed elements with equal inserted elements. */
  private static void pairMoved(
      List<Value> before, List<Value> after, int[] newIndexes, boolean[] isMoved) {
    boolean[] isPaired = new boolean[after.size()];
    Arrays.stream(newIndexes).filter(match -> match >= 0).forEach(at -> isPaired[at] = true);
    Map<Value, Deque<Integer>> added = new HashMap<>();
    for (int i = 0; i < after.size(); i++) {
      if (!isPaired[i]) {
        added.computeIfAbsent(after.get(i), _ -> new ArrayDeque<>()).add(i);
      }
    }
    List<Integer> removed = new ArrayList<>();
    for (int i = 0; i < before.size() && !added.isEmpty(); i++) {
      Deque<Integer> equal = added.get(before.get(i));
      if (newIndexes[i] < 0 && equal != null && !equal.isEmpty()) {
        newIndexes[i] = equal.remove();
        isMoved[newIndexes[i]] = true;
      } else if (newIndexes[i] < 0) {
        removed.add(i);
      }
    }
    List<Integer> left = new ArrayList<>();
    added.values().forEach(left::addAll);
    if ((long) removed.size() * left.size() <= PAIRS_MAX) {
      pairByFieldSubset(before, after, newIndexes, isMoved, removed, left);
    }
  }

  /**
   * Pairs a removed object with an inserted object that only adds or only removes fields. The two
   * are treated as the same element.
   */
  private static void pairByFieldSubset(
      List<Value> before,
      List<Value> after,
      int[] newIndexes,
      boolean[] isMoved,
      List<Integer> removed,
      List<Integer> left) {
    Collections.sort(left);
    for (int i : removed) {
      Optional<Integer> same =
          left.stream().filter(at -> isFieldSubset(before.get(i), after.get(at))).findFirst();
      if (same.isPresent()) {
        left.remove(same.get());
        newIndexes[i] = same.get();
        isMoved[newIndexes[i]] = true;
      }
    }
  }

  private static boolean isFieldSubset(Value one, Value other) {
    return PathValues.isObject(one)
        && PathValues.isObject(other)
        && (containsAllFields((Value.MapValue) one, (Value.MapValue) other)
            || containsAllFields((Value.MapValue) other, (Value.MapValue) one));
  }

  private static boolean containsAllFields(Value.MapValue all, Value.MapValue some) {
    return !some.entries().isEmpty()
        && all.entries().entrySet().containsAll(some.entries().entrySet());
  }

  /**
   * Returns, for each element of {@code from}, the index of its match in {@code to} according to
   * the longest common subsequence, or -1 if the element has no match.
   */
  static int[] matchIndexes(List<Value> from, List<Value> to) {
    int[] matches = new int[from.size()];
    Arrays.fill(matches, -1);
    int start = 0;
    while (start < Math.min(from.size(), to.size()) && from.get(start).equals(to.get(start))) {
      matches[start] = start;
      start++;
    }
    int end = 0;
    while (end < Math.min(from.size(), to.size()) - start
        && from.get(from.size() - 1 - end).equals(to.get(to.size() - 1 - end))) {
      end++;
      matches[from.size() - end] = to.size() - end;
    }
    List<Value> left = from.subList(start, from.size() - end);
    List<Value> right = to.subList(start, to.size() - end);
    if ((long) left.size() * right.size() <= PAIRS_MAX) {
      pairEqual(left, right, start, matches);
    }
    return matches;
  }

  private static void pairEqual(List<Value> left, List<Value> right, int start, int[] matches) {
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
        matches[start + i++] = start + j++;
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
  private static void pairChanged(int[] matches, List<Value> before, List<Value> after) {
    int size = after.size();
    int from = 0;
    int to = 0;
    for (int i = 0; i <= matches.length; i++) {
      int match = i < matches.length ? matches[i] : size;
      if (match >= 0) {
        if (i - from == match - to) {
          for (int k = from; k < i; k++) {
            int other = to + k - from;
            boolean haveIds =
                ElementIds.of(before.get(k)).isPresent()
                    && ElementIds.of(after.get(other)).isPresent();
            matches[k] = haveIds ? -1 : other;
          }
        }
        from = i + 1;
        to = match + 1;
      }
    }
  }
}
