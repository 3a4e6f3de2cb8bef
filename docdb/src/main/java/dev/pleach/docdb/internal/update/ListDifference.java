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
 * What somebody has changed in a copy of a list. Elements that were changed, taken out or put in
 * are found again in the list as it is by then, so that those of others stay.
 */
final class ListDifference {
  /** Pairs of elements that are compared at most; what differs in longer lists is one change. */
  private static final long PAIRS_MAX = 1_000_000;

  /** Stands for the place of an element that is put in. */
  private static final int NEW = Integer.MIN_VALUE;

  /** Stands for that of one that others have taken out, and nobody has changed here. */
  private static final int GONE = Integer.MIN_VALUE + 1;

  private ListDifference() {}

  /** True if this is a change of a list, at a place where a list is, or nothing. */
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
   * Brings a change of a list to its place. An element that others have changed or taken out since
   * is not touched; if it was changed here too, it is put in once more, so that nothing is lost.
   * One that was put elsewhere is moved, with what others write to it meanwhile.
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
    int[] elements = new int[after.size()]; // the place now of each element that stays, else NEW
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

  /** What was seen is a default: two devices that both write it must not have it twice. */
  private static void create(UpdateTarget place, List<Value> elements) {
    if (new HashSet<>(elements).size() == elements.size()) {
      place.pushOnce(elements);
    } else {
      place.set(Value.of(elements));
    }
  }

  /**
   * Returns the stored elements as the program knows them. Its class may have put them into another
   * order, so each is taken for the one in its place only if it says nothing else.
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

  /** A null that is stored is read as a default too. */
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

  /** Finds the elements with ids that others have put elsewhere. */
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

  /** Returns what was put in, by its place: behind the element that it was put behind. */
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

  /** Goes from the end on, so that the places before keep their numbers. */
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

  /** Returns what stands where then: former places, and what is new as {@link #name}. */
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

  /** Puts each element that was moved behind the one that it is to follow. */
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

  /** Pairs elements that were taken out with equal ones that were put in. */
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

  /** An object to which fields were added, or of which some were taken out, is the same one. */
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

  /** Returns for each element its index in the longest common subsequence with a list, or -1. */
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
   * Between two that are equal, as many elements as there were are the same ones, changed; unless
   * their ids say otherwise.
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

  /** Of a set that several add to each member is there once, and taken out everywhere. */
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
