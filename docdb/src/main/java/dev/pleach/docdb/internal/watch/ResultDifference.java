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
    Map<Value, Integer> oldPositions = positionsById(before);
    Map<Value, Integer> newPositions = positionsById(after);
    for (int i = before.size() - 1; i >= 0; i--) {
      if (!newPositions.containsKey(before.get(i).id())) {
        add(Kind.REMOVED, before.get(i), offset + i, -1);
      }
    }
    move(
        positionsById(before.stream().filter(row -> newPositions.containsKey(row.id())).toList()),
        after.stream().filter(row -> oldPositions.containsKey(row.id())).toList());
    for (int i = 0; i < after.size(); i++) {
      if (!oldPositions.containsKey(after.get(i).id())) {
        add(Kind.INSERTED, after.get(i), -1, offset + i);
      }
    }
    for (int i = 0; i < after.size(); i++) {
      Integer old = oldPositions.get(after.get(i).id());
      if (old != null && !before.get(old).projected().equals(after.get(i).projected())) {
        add(Kind.UPDATED, after.get(i), offset + i, offset + i);
      }
    }
    return List.copyOf(steps);
  }

  private static Map<Value, Integer> positionsById(List<Row> rows) {
    Map<Value, Integer> positions = new HashMap<>();
    rows.forEach(row -> positions.put(row.id(), positions.size()));
    return positions;
  }

  private void add(Kind kind, Row row, int from, int to) {
    steps.add(new ResultChange(kind, row.id(), from, to, row.projected()));
  }

  /**
   * Moves the rows that are in both lists into their new order. A row that moves is placed directly
   * after the last preceding row that does not move, and after the rows that were placed there
   * earlier. It is therefore sufficient to count the rows at each old position. A row that is
   * placed after another row is counted at the position of that row.
   */
  private void move(Map<Value, Integer> oldPositions, List<Row> retained) {
    List<Integer> positions =
        retained.stream().map(row -> oldPositions.getOrDefault(row.id(), 0)).toList();
    Set<Integer> stationary = SortedPush.longestIncreasingSubsequence(positions);
    FenwickTree counts =
        new FenwickTree(
            positions.size() + 1); // Slot 0 counts the rows that are moved to the front.
    positions.forEach(position -> counts.add(position + 1, 1));
    int anchor = 0;
    for (int i = 0; i < positions.size(); i++) {
      int slot = positions.get(i) + 1;
      if (stationary.contains(positions.get(i))) {
        anchor = slot;
      } else {
        int from = counts.countBefore(slot);
        counts.add(slot, -1);
        add(Kind.MOVED, retained.get(i), offset + from, offset + counts.countBefore(anchor + 1));
        counts.add(anchor, 1);
      }
    }
  }

  /** A Fenwick tree that counts the rows before a position. */
  private static final class FenwickTree {
    private final int[] sums;

    FenwickTree(int positions) {
      sums = new int[positions + 1];
    }

    void add(int position, int count) {
      for (int i = position + 1; i < sums.length; i += i & -i) {
        sums[i] += count;
      }
    }

    int countBefore(int position) {
      int sum = 0;
      for (int i = position; i > 0; i -= i & -i) {
        sum += sums[i];
      }
      return sum;
    }
  }
}
