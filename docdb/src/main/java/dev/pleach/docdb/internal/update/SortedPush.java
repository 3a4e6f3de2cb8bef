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

  private final UpdateTarget place;
  private final List<Value> there;

  SortedPush(UpdateTarget place) {
    this.place = place;
    this.there = place.list("$push");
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
    for (int i = 0; i < there.size(); i++) {
      all.add(new Element(there.get(i), i));
    }
    all.addAll(at, added.stream().map(value -> new Element(value, -1)).toList());
    all.sort(Comparator.comparing(Element::value, order));
    List<Element> wanted = cut(all, slice);
    List<Integer> kept =
        wanted.stream().filter(element -> !element.isAdded()).map(Element::from).toList();
    removeAllBut(new HashSet<>(kept));
    move(kept);
    insert(wanted);
  }

  private static List<Element> cut(List<Element> all, long slice) {
    int size = all.size();
    return slice < 0
        ? all.subList((int) Math.max(0, size + slice), size)
        : all.subList(0, (int) Math.min(size, slice));
  }

  private void removeAllBut(Set<Integer> kept) {
    for (int i = there.size() - 1; i >= 0; i--) {
      if (!kept.contains(i)) {
        place.remove(i, 1);
      }
    }
  }

  /**
   * Moves the existing elements into the given order. Each moved element is placed directly after
   * the element that must precede it.
   */
  private void move(List<Integer> wanted) {
    Set<Integer> resting = longestRising(wanted);
    List<Integer> now = new ArrayList<>(wanted);
    Collections.sort(now);
    for (int i = 0; i < wanted.size(); i++) {
      if (!resting.contains(wanted.get(i))) {
        int from = now.indexOf(wanted.get(i));
        now.remove(from);
        int to = i == 0 ? 0 : now.indexOf(wanted.get(i - 1)) + 1;
        now.add(to, wanted.get(i));
        place.move(from, to);
      }
    }
  }

  /**
   * Returns the numbers of a longest increasing subsequence. The corresponding elements do not need
   * to move.
   */
  public static Set<Integer> longestRising(List<Integer> numbers) {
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
    Set<Integer> rising = new HashSet<>();
    int left = ends.size();
    int next = Integer.MAX_VALUE;
    for (int i = numbers.size() - 1; i >= 0 && left > 0; i--) {
      if (length[i] == left && numbers.get(i) < next) {
        next = numbers.get(i);
        rising.add(next);
        left--;
      }
    }
    return rising;
  }

  private void insert(List<Element> wanted) {
    List<Value> together = new ArrayList<>();
    for (int i = 0; i < wanted.size(); i++) {
      if (wanted.get(i).isAdded()) {
        together.add(wanted.get(i).value());
      }
      boolean isLast = i + 1 == wanted.size() || !wanted.get(i + 1).isAdded();
      if (!together.isEmpty() && isLast) {
        place.insert(i + 1 - together.size(), together);
        together = new ArrayList<>();
      }
    }
    if (wanted.isEmpty() && there.isEmpty()) {
      place.push(List.of()); // Creates the list if the list is missing.
    }
  }
}
