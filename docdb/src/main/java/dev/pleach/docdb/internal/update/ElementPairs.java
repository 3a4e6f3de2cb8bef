package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Finds the elements of a list again in a changed copy of the list. */
final class ElementPairs {
  /**
   * The maximum number of element pairs that are compared. In longer lists, the entire differing
   * range is treated as one change.
   */
  private static final long PAIRS_MAX = 1_000_000;

  private ElementPairs() {}

  /**
   * Returns the index in the changed list of each original element, or -1 for a removed element.
   *
   * @param isMoved receives true at the index of each element that has moved
   */
  static int[] pair(List<Value> before, List<Value> after, boolean[] isMoved) {
    List<Value> from = identities(before);
    List<Value> to = identities(after);
    int[] newIndexes = matchIndexes(from, to);
    pairChanged(newIndexes, before, after);
    pairMoved(from, to, newIndexes, isMoved);
    return newIndexes;
  }

  /**
   * Throws if an original element may have become another element than the one with which it is
   * paired. The check applies only if the stored element has data that the application cannot read,
   * because a wrong pair would lose that data.
   */
  static void requireIdentified(
      String list,
      int index,
      List<Value> before,
      List<Value> after,
      int[] newIndexes,
      BooleanSupplier hasUnknownData) {
    Value element = before.get(index);
    int paired = newIndexes[index];
    if (!lacksId(element)
        || (paired >= 0 && after.get(paired).equals(element))
        || !hasUnknownData.getAsBoolean()) {
      return;
    }
    boolean[] isTaken = new boolean[after.size()];
    long similarity = paired < 0 ? -1 : countEqualFields(element, after.get(paired));
    for (int i = 0; i < newIndexes.length; i++) {
      if (newIndexes[i] >= 0) {
        // An element that fits its own original at least as well is no candidate.
        Value other = after.get(newIndexes[i]);
        isTaken[newIndexes[i]] =
            other.equals(before.get(i))
                || countEqualFields(before.get(i), other) >= countEqualFields(element, other);
      }
    }
    for (int i = 0; i < after.size(); i++) {
      if (!isTaken[i]
          && after.get(i).kind() == element.kind()
          && countEqualFields(element, after.get(i)) > similarity) {
        throw unidentified(list, element);
      }
    }
  }

  /** Returns true for a list, and for an object without an id. */
  static boolean lacksId(Value element) {
    return element instanceof Value.ListValue
        || (PathValues.isObject(element) && ElementIds.of(element).isEmpty());
  }

  static InvalidDocumentException unidentified(String list, Value element) {
    return new InvalidDocumentException(
        "at '"
            + list
            + "': the element "
            + JsonText.abbreviated(element)
            + " has stored data that the class does not know, and has no id by which to find it in"
            + " the changed list; give the elements an id, or change, move, add and remove"
            + " elements in separate updates");
  }

  static long countEqualFields(Value one, Value other) {
    return one instanceof Value.MapValue first && other instanceof Value.MapValue second
        ? first.entries().entrySet().stream().filter(second.entries().entrySet()::contains).count()
        : 0;
  }

  static List<Value> identities(List<Value> elements) {
    return elements.stream().map(one -> ElementIds.of(one).orElse(one)).toList();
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
