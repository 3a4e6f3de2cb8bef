package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Implements {@code $push} with {@code $sort}, which adds values to a list and sorts the list.
 *
 * <p>Elements that are already in order stay in place, and the other elements are moved instead of
 * being reinserted. Each element therefore still occurs once if other peers move it concurrently,
 * and retains their concurrent writes. In a list that is already sorted nothing moves, and each new
 * value is inserted at its sorted position.
 */
public final class SortedPush {
  /**
   * An element of the resulting list. {@code from} is the previous index of the element, or -1 if
   * the element is new.
   */
  private record Element(Value value, int from) {
    boolean isAdded() {
      return from < 0;
    }
  }

  private final UpdateTarget target;
  private final List<Value> existing;

  SortedPush(UpdateTarget target) {
    this.target = target;
    this.existing = target.list("$push");
  }

  /**
   * Adds the values, then sorts and slices the list.
   *
   * @param at the index at which the values would be inserted if all elements compared as equal
   * @param slice the number of elements to retain from the start of the list or, if negative, from
   *     the end
   */
  void add(List<Value> added, int at, Comparator<Value> order, long slice) {
    List<Element> all = new ArrayList<>();
    for (int i = 0; i < existing.size(); i++) {
      all.add(new Element(existing.get(i), i));
    }
    all.addAll(at, added.stream().map(value -> new Element(value, -1)).toList());
    all.sort(Comparator.comparing(Element::value, order));
    List<Element> result = slice(all, slice);
    List<Integer> retained =
        result.stream().filter(element -> !element.isAdded()).map(Element::from).toList();
    removeAllExcept(new HashSet<>(retained));
    move(retained);
    insert(result);
  }

  private static List<Element> slice(List<Element> all, long slice) {
    int size = all.size();
    return slice < 0
        ? all.subList((int) Math.max(0, size + slice), size)
        : all.subList(0, (int) Math.min(size, slice));
  }

  private void removeAllExcept(Set<Integer> retained) {
    for (int i = existing.size() - 1; i >= 0; i--) {
      if (!retained.contains(i)) {
        target.remove(i, 1);
      }
    }
  }

  /**
   * Moves the existing elements into the given order. Each moved element is placed directly after
   * the element that must precede it.
   */
  private void move(List<Integer> result) {
    Set<Integer> unmoved = longestIncreasingSubsequence(result);
    List<Integer> current = new ArrayList<>(result);
    Collections.sort(current);
    for (int i = 0; i < result.size(); i++) {
      if (!unmoved.contains(result.get(i))) {
        int from = current.indexOf(result.get(i));
        current.remove(from);
        int to = i == 0 ? 0 : current.indexOf(result.get(i - 1)) + 1;
        current.add(to, result.get(i));
        target.move(from, to);
      }
    }
  }

  /**
   * Returns the numbers of a longest increasing subsequence. The corresponding elements do not need
   * to move.
   */
  public static Set<Integer> longestIncreasingSubsequence(List<Integer> numbers) {
    List<Integer> ends = new ArrayList<>(); // per length, the smallest end of a subsequence
    int[] length = new int[numbers.size()];
    for (int i = 0; i < numbers.size(); i++) {
      int at = -1 - Collections.binarySearch(ends, numbers.get(i));
      if (at == ends.size()) {
        ends.add(numbers.get(i));
      } else {
        ends.set(at, numbers.get(i));
      }
      length[i] = at + 1;
    }
    Set<Integer> increasing = new HashSet<>();
    int remaining = ends.size();
    int next = Integer.MAX_VALUE;
    for (int i = numbers.size() - 1; i >= 0 && remaining > 0; i--) {
      if (length[i] == remaining && numbers.get(i) < next) {
        next = numbers.get(i);
        increasing.add(next);
        remaining--;
      }
    }
    return increasing;
  }

  private void insert(List<Element> result) {
    List<Value> run = new ArrayList<>();
    for (int i = 0; i < result.size(); i++) {
      if (result.get(i).isAdded()) {
        run.add(result.get(i).value());
      }
      boolean isLast = i + 1 == result.size() || !result.get(i + 1).isAdded();
      if (!run.isEmpty() && isLast) {
        target.insert(i + 1 - run.size(), run);
        run = new ArrayList<>();
      }
    }
    if (result.isEmpty() && existing.isEmpty()) {
      target.push(List.of()); // Creates the list if the list is missing.
    }
  }
}
