package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ResultChange;
import dev.pleach.docdb.ResultChange.Kind;
import dev.pleach.docdb.internal.update.SortedPush;
import dev.pleach.docdb.internal.watch.ResultWindow.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Computes the steps that transform one query result into another, with the minimum number of
 * moves, in O(n log n) time.
 */
public final class ResultDifference {
  private final List<Row> before;
  private final List<Row> after;

  /** The number of unchanged rows that precede both lists. */
  private final int offset;

  private final List<ResultChange> steps = new ArrayList<>();

  private ResultDifference(List<Row> before, List<Row> after, int offset) {
    this.before = before;
    this.after = after;
    this.offset = offset;
  }

  /**
   * Returns the steps between two results. Identical row objects at the start and the end, which
   * are usually most rows, are skipped at almost no cost.
   */
  @SuppressWarnings("ReferenceEquality")
  public static List<ResultChange> between(List<Row> before, List<Row> after) {
    int start = 0;
    int oldEnd = before.size();
    int newEnd = after.size();
    while (start < Math.min(oldEnd, newEnd) && before.get(start) == after.get(start)) {
      start++;
    }
    while (start < Math.min(oldEnd, newEnd) && before.get(oldEnd - 1) == after.get(newEnd - 1)) {
      oldEnd--;
      newEnd--;
    }
    return new ResultDifference(before.subList(start, oldEnd), after.subList(start, newEnd), start)
        .steps();
  }

  private List<ResultChange> steps() {
    Map<Value, Integer> oldPlaces = places(before);
    Map<Value, Integer> newPlaces = places(after);
    for (int i = before.size() - 1; i >= 0; i--) {
      if (!newPlaces.containsKey(before.get(i).id())) {
        add(Kind.REMOVED, before.get(i), offset + i, -1);
      }
    }
    move(
        places(before.stream().filter(row -> newPlaces.containsKey(row.id())).toList()),
        after.stream().filter(row -> oldPlaces.containsKey(row.id())).toList());
    for (int i = 0; i < after.size(); i++) {
      if (!oldPlaces.containsKey(after.get(i).id())) {
        add(Kind.INSERTED, after.get(i), -1, offset + i);
      }
    }
    for (int i = 0; i < after.size(); i++) {
      Integer old = oldPlaces.get(after.get(i).id());
      if (old != null && !before.get(old).shown().equals(after.get(i).shown())) {
        add(Kind.UPDATED, after.get(i), offset + i, offset + i);
      }
    }
    return List.copyOf(steps);
  }

  private static Map<Value, Integer> places(List<Row> rows) {
    Map<Value, Integer> places = new HashMap<>();
    rows.forEach(row -> places.put(row.id(), places.size()));
    return places;
  }

  private void add(Kind kind, Row row, int from, int to) {
    steps.add(new ResultChange(kind, row.id(), from, to, row.shown()));
  }

  /**
   * Moves the rows that are in both lists into their new order. A row that moves is placed directly
   * after the last preceding row that does not move, and after the rows that were placed there
   * earlier. It is therefore sufficient to count the rows at each old position. A row that is
   * placed after another row is counted at the position of that row.
   */
  private void move(Map<Value, Integer> oldPlaces, List<Row> kept) {
    List<Integer> places = kept.stream().map(row -> oldPlaces.getOrDefault(row.id(), 0)).toList();
    Set<Integer> resting = SortedPush.longestIncreasingSubsequence(places);
    Counts counts =
        new Counts(places.size() + 1); // Slot 0 counts the rows that are moved to the front.
    places.forEach(place -> counts.add(place + 1, 1));
    int behind = 0;
    for (int i = 0; i < places.size(); i++) {
      int own = places.get(i) + 1;
      if (resting.contains(places.get(i))) {
        behind = own;
      } else {
        int from = counts.before(own);
        counts.add(own, -1);
        add(Kind.MOVED, kept.get(i), offset + from, offset + counts.before(behind + 1));
        counts.add(behind, 1);
      }
    }
  }

  /** A Fenwick tree that counts the rows before a position. */
  private static final class Counts {
    private final int[] sums;

    Counts(int places) {
      sums = new int[places + 1];
    }

    void add(int place, int count) {
      for (int i = place + 1; i < sums.length; i += i & -i) {
        sums[i] += count;
      }
    }

    int before(int place) {
      int sum = 0;
      for (int i = place; i > 0; i -= i & -i) {
        sum += sums[i];
      }
      return sum;
    }
  }
}
