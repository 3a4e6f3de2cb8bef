package dev.pleach.docdb.internal.query;

import dev.pleach.docdb.Index;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.filter.Constraint;
import dev.pleach.docdb.internal.filter.KeyBounds;
import dev.pleach.docdb.internal.filter.PathConstraint;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Suggests each missing index of a collection once, after repeated large scans. Thread-safe. */
final class IndexAdvisor {
  /**
   * A scan is large if it examines this many documents, with {@link #EXAMINED_PER_RESULT} for each
   * result.
   */
  static final int DOCUMENTS_MIN = 1_000;

  static final int EXAMINED_PER_RESULT = 10;
  private static final int REPETITIONS = 3;
  private static final int SUGGESTIONS_MAX = 64;

  private final Map<Index, Integer> scanCounts = new HashMap<>();

  /** Records a large scan, and returns the indexes to suggest now. */
  synchronized List<Index> onLargeScan(Constraint filter, SortOrder sort, List<Index> existing) {
    Set<Index> wanted = new LinkedHashSet<>();
    for (Constraint term : filter.terms()) {
      List<String> paths = pathsFor(term, sort);
      if (paths.isEmpty()) {
        return List.of(); // The other alternatives cannot avoid the scan.
      }
      if (!paths.get(0).equals(FieldPath.ID)) {
        wanted.add(Index.of(paths));
      }
    }
    wanted.removeAll(existing);
    wanted.removeIf(
        index ->
            (scanCounts.size() == SUGGESTIONS_MAX && !scanCounts.containsKey(index))
                || scanCounts.merge(index, 1, Integer::sum) != REPETITIONS);
    return List.copyOf(wanted);
  }

  /** Returns the paths of the equalities, then of the sort, and then of the ranges. */
  private static List<String> pathsFor(Constraint term, SortOrder sort) {
    Set<FieldPath> paths = new LinkedHashSet<>();
    List<FieldPath> ranges = new ArrayList<>();
    for (PathConstraint condition : term.required()) {
      KeyBounds bounds = condition.bounds(QueryOrder.SIMPLE, PathKeys.Shape.SINGLE);
      if (bounds.possible().hasOnlyPoints()) {
        paths.add(condition.path());
      } else if (!bounds.certain().isEmpty()) {
        ranges.add(condition.path());
      }
    }
    if (sort.values().strings().isEmpty() && !sort.keys().contains(SortOrder.Key.SCORE)) {
      sort.keys().stream()
          .map(SortOrder.Key::path)
          .filter(path -> !path.equals(IndexSegment.ID))
          .forEach(paths::add);
    }
    paths.addAll(ranges);
    return paths.stream()
        .filter(FieldPath::isWithinLimits)
        .limit(Index.PATHS_MAX)
        .map(FieldPath::toString)
        .toList();
  }
}
