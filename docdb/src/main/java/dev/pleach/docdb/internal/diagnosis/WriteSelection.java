package dev.pleach.docdb.internal.diagnosis;

import dev.pleach.docdb.Diagnosis;
import dev.pleach.docdb.Diagnosis.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Chooses the writes of the report, so that thousands of writes with one reason or in one
 * collection do not displace the only other write. Not thread-safe.
 */
final class WriteSelection {
  private static final Comparator<Reason> ORDER =
      Comparator.comparing(Reason::state).thenComparing(Reason::code);

  /** Describing a write reads its document, so only the chosen writes are described. */
  private final Map<Reason, List<List<Supplier<Write>>>> groups = new TreeMap<>(ORDER);

  private final Map<Reason, Long> counts = new TreeMap<>(ORDER);

  /** Adds the writes of one collection, of which the most important ones can be described. */
  void add(Reason reason, long count, List<Supplier<Write>> writes) {
    counts.merge(reason, count, Long::sum);
    groups.computeIfAbsent(reason, _ -> new ArrayList<>()).add(writes);
  }

  /** Returns the number of writes for each reason. */
  Map<Reason, Long> counts() {
    return counts;
  }

  /** Gives each reason an equal share, and each collection an equal share of its reason. */
  List<Write> choose() {
    List<List<Supplier<Write>>> byReason =
        groups.values().stream().map(WriteSelection::takeInTurn).toList();
    return takeInTurn(byReason).stream().map(Supplier::get).toList();
  }

  /** Takes one element from each list in turn, and returns the elements in their former order. */
  private static <T> List<T> takeInTurn(List<List<T>> lists) {
    int[] taken = new int[lists.size()];
    int total = 0;
    for (int round = 0; round < Diagnosis.WRITES_MAX; round++) {
      for (int i = 0; i < taken.length && total < Diagnosis.WRITES_MAX; i++) {
        if (round < lists.get(i).size()) {
          taken[i]++;
          total++;
        }
      }
    }
    List<T> result = new ArrayList<>();
    for (int i = 0; i < taken.length; i++) {
      result.addAll(lists.get(i).subList(0, taken[i]));
    }
    return result;
  }
}
