package dev.pleach.docdb.internal.query;

import dev.pleach.docdb.Index;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A union of scans that contains every matching document.
 *
 * @param index the first secondary index of the plan, even if the index has no rows to scan
 * @param isNarrow whether the filter restricts the first path of each index
 * @param hasDuplicates whether the scans can return a document several times
 */
record Plan(
    Optional<Index> index, List<OrderedScan> scans, boolean isNarrow, boolean hasDuplicates) {
  static Plan union(List<Plan> plans) {
    List<OrderedScan> scans = new ArrayList<>();
    Optional<Index> index = Optional.empty();
    for (Plan plan : plans) {
      scans.addAll(plan.scans);
      index = index.or(plan::index);
    }
    return new Plan(index, scans, true, true);
  }

  /** Returns true if all documents of the scans match. */
  boolean isExact() {
    return all(one -> one.scan().isExact());
  }

  boolean skipsKeys() {
    return !all(one -> !one.scan().skipsKeys());
  }

  /** Returns true if merging the scans gives the order of the query. */
  boolean isInOrder() {
    return all(OrderedScan::isComplete);
  }

  /** Returns true if some scan can end early under a limit. */
  boolean hasOrder() {
    return !all(one -> !one.hasOrder());
  }

  /**
   * Returns a guess of the selectivity: the number of leading key parts with equality conditions.
   */
  int pointParts() {
    return scans.stream().mapToInt(one -> one.scan().pointParts()).min().orElse(0);
  }

  private boolean all(Predicate<OrderedScan> test) {
    for (OrderedScan scan : scans) {
      if (!test.test(scan)) {
        return false;
      }
    }
    return true;
  }
}
