package dev.pleach.docdb.internal.subscription;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.filter.Constraint;
import dev.pleach.docdb.internal.filter.PathConstraint;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the filters that may match a document, without visiting all filters. Each alternative of a
 * filter is indexed by the key ranges of one path. A filter with an alternative that has no ranges
 * is a candidate for every document. Not thread-safe.
 */
final class FilterIndex<T> {
  /** Limits the entries of one filter, whose alternatives can repeat a long list of values. */
  private static final int RANGES_MAX = Filter.VALUES_MAX;

  private static final int INTERVAL_COST = 8;

  /**
   * The filters that are indexed by one path.
   *
   * @param forLists the filters whose ranges apply only to a single value, because each of their
   *     conditions may be satisfied by another element
   */
  private record PathIndex<T>(
      Map<Value, Set<T>> points, IntervalIndex<T> intervals, Set<T> forLists) {}

  private record Requirement(FieldPath path, KeyRanges keys, boolean coversLists) {}

  private final Map<FieldPath, PathIndex<T>> byPath = new LinkedHashMap<>();
  private final Map<T, List<Requirement>> indexed = new HashMap<>();
  private final Set<T> unindexed = new LinkedHashSet<>();

  void add(Condition condition, T item) {
    List<Requirement> alternatives = new ArrayList<>();
    long ranges = 0;
    for (Constraint term : condition.constraint(false).terms()) {
      List<Requirement> options = requirements(term);
      ranges += options.stream().mapToLong(option -> option.keys.ranges().size()).sum();
      if (options.isEmpty() || ranges > RANGES_MAX) {
        unindexed.add(item);
        return;
      }
      alternatives.add(Collections.min(options, Comparator.comparingLong(this::cost)));
    }
    indexed.put(item, alternatives);
    alternatives.forEach(requirement -> add(requirement, item));
  }

  private void add(Requirement requirement, T item) {
    PathIndex<T> index =
        byPath.computeIfAbsent(
            requirement.path,
            _ -> new PathIndex<>(new HashMap<>(), new IntervalIndex<>(), new LinkedHashSet<>()));
    if (!requirement.coversLists) {
      index.forLists.add(item);
    }
    for (KeyRange range : requirement.keys.ranges()) {
      if (range.isPoint()) {
        index.points.computeIfAbsent(Value.of(range.from()), _ -> new LinkedHashSet<>()).add(item);
      } else {
        index.intervals.add(range, item);
      }
    }
  }

  private static List<Requirement> requirements(Constraint term) {
    List<Requirement> all = new ArrayList<>();
    Map<FieldPath, KeyRanges> intervals = new LinkedHashMap<>();
    for (PathConstraint condition : term.required()) {
      // The bounds of a list are valid for every shape.
      KeyRanges keys = condition.bounds(QueryOrder.SIMPLE, PathKeys.Shape.LIST).possible();
      all.add(new Requirement(condition.path(), keys, true));
      if (!keys.hasOnlyPoints() && intervals.putIfAbsent(condition.path(), keys) != null) {
        // An intersection comes first, and so wins against its operands at the same cost.
        all.add(
            0,
            new Requirement(
                condition.path(),
                intervals.merge(condition.path(), keys, KeyRanges::intersect),
                false));
      }
    }
    return all;
  }

  /**
   * Prefers values that few other filters require, such as an owner instead of a status, and avoids
   * negations.
   */
  private long cost(Requirement requirement) {
    if (!requirement.keys.hasOnlyPoints()) {
      return requirement.keys.containsAll(PathKeys.EMPTY_LIST) ? Long.MAX_VALUE : INTERVAL_COST;
    }
    PathIndex<T> index = byPath.get(requirement.path);
    return index == null
        ? 0
        : requirement.keys.ranges().stream()
            .mapToLong(range -> index.points.getOrDefault(Value.of(range.from()), Set.of()).size())
            .sum();
  }

  void remove(T item) {
    unindexed.remove(item);
    for (Requirement requirement : indexed.getOrDefault(item, List.of())) {
      PathIndex<T> index = byPath.get(requirement.path);
      if (index != null) {
        index.intervals.remove(item);
        index.forLists.remove(item);
        for (KeyRange range : requirement.keys.ranges()) {
          index.points.computeIfPresent(
              Value.of(range.from()),
              (_, items) -> items.remove(item) && items.isEmpty() ? null : items);
        }
        if (index.points.isEmpty() && index.intervals.isEmpty() && index.forLists.isEmpty()) {
          byPath.remove(requirement.path);
        }
      }
    }
    indexed.remove(item);
  }

  /** Returns a superset of the items whose filters match a document. */
  Set<T> candidates(Value document) {
    Set<T> found = new LinkedHashSet<>(unindexed);
    byPath.forEach(
        (path, index) -> {
          List<byte[]> parts = PathKeys.of(path, document, QueryOrder.SIMPLE).parts();
          for (byte[] part : parts) {
            found.addAll(index.points.getOrDefault(Value.of(part), Set.of()));
            index.intervals.search(part, found);
          }
          if (parts.size() > 1) {
            found.addAll(index.forLists);
          }
        });
    return found;
  }
}
