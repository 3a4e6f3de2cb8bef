package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.SetLists;
import java.util.ArrayList;
import java.util.Arrays;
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
    List<Value> stored = items(target.current());
    String name = target.name();
    List<Value> read = new MappedValues(sets).ofList(stored, items(mapped));
    List<Value> before = items(original).stream().map(sets::sorted).toList();
    List<Value> after = items(changed).stream().map(sets::sorted).toList();
    List<Value> current = read.stream().map(sets::sorted).toList();
    int[] currentIndexes =
        ElementPairs.matchIndexes(
            ElementPairs.identities(before), ElementPairs.identities(current));
    findMoved(before, current, currentIndexes);
    int[] elements = new int[after.size()]; // the current index of each element, or NEW
    boolean[] isMoved = new boolean[after.size()];
    Arrays.fill(elements, NEW);
    int[] newIndexes = ElementPairs.pair(before, after, isMoved);
    boolean[] isRemoved = new boolean[current.size()];
    for (int i = 0; i < before.size(); i++) {
      boolean isPresent = currentIndexes[i] >= 0;
      int at = currentIndexes[i];
      ElementPairs.requireIdentified(
          name,
          i,
          before,
          after,
          newIndexes,
          () -> at >= 0 && MappedValues.hasUnknownFields(stored.get(at), read.get(at)));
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
}
