package dev.pleach.docdb.internal.subscription;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the filters that may match a document, without visiting all filters. Each filter is indexed
 * by one condition that it requires: an equality, a list of values or a range. A filter without
 * such a condition is a candidate for every document. Not thread-safe.
 */
final class FilterIndex<T> {
  private record PathIndex<T>(Map<Value, Set<T>> points, IntervalIndex<T> intervals) {}

  /** A condition on one path, which is true only for values in the ranges. */
  private record Requirement(FieldPath path, List<KeyRange> ranges, boolean isPoints) {}

  private final Map<FieldPath, PathIndex<T>> byPath = new LinkedHashMap<>();
  private final Map<T, Requirement> indexed = new HashMap<>();
  private final Set<T> unindexed = new LinkedHashSet<>();

  void add(Condition condition, T item) {
    Requirement best =
        requirements(condition).stream().min(Comparator.comparingLong(this::cost)).orElse(null);
    if (best == null) {
      unindexed.add(item);
      return;
    }
    indexed.put(item, best);
    PathIndex<T> index =
        byPath.computeIfAbsent(
            best.path(), any -> new PathIndex<>(new HashMap<>(), new IntervalIndex<>()));
    for (KeyRange range : best.ranges()) {
      if (best.isPoints()) {
        index
            .points()
            .computeIfAbsent(Value.of(range.from()), any -> new LinkedHashSet<>())
            .add(item);
      } else {
        index.intervals().add(range, item);
      }
    }
  }

  private static List<Requirement> requirements(Condition condition) {
    List<Requirement> all = new ArrayList<>();
    condition
        .ranges()
        .forEach(
            (path, conditions) -> {
              List<KeyRange> bounds = new ArrayList<>();
              for (List<KeyRange> alternatives : conditions) {
                if (alternatives.stream().allMatch(KeyRange::isPoint)) {
                  all.add(new Requirement(path, alternatives, true));
                } else if (alternatives.size() == 1) {
                  bounds.add(alternatives.get(0));
                }
              }
              bounds.stream()
                  .reduce(KeyRange::intersect)
                  .ifPresent(range -> all.add(new Requirement(path, List.of(range), false)));
            });
    return all;
  }

  /** Prefers values that few other filters require, such as an owner instead of a status. */
  private long cost(Requirement requirement) {
    if (!requirement.isPoints()) {
      return 8;
    }
    PathIndex<T> index = byPath.get(requirement.path());
    return index == null
        ? 0
        : requirement.ranges().stream()
            .mapToLong(
                range -> index.points().getOrDefault(Value.of(range.from()), Set.of()).size())
            .sum();
  }

  void remove(T item) {
    unindexed.remove(item);
    Requirement requirement = indexed.remove(item);
    PathIndex<T> index = requirement == null ? null : byPath.get(requirement.path());
    if (requirement != null && index != null) {
      index.intervals().remove(item);
      for (KeyRange range : requirement.ranges()) {
        index
            .points()
            .computeIfPresent(
                Value.of(range.from()),
                (any, items) -> items.remove(item) && items.isEmpty() ? null : items);
      }
      if (index.points().isEmpty() && index.intervals().isEmpty()) {
        byPath.remove(requirement.path());
      }
    }
  }

  /** Returns a superset of the items whose filters match a document. */
  Set<T> candidates(Value document) {
    Set<T> found = new LinkedHashSet<>(unindexed);
    byPath.forEach(
        (path, index) -> {
          Set<Value> values = Condition.elements(PathValues.of(path, document), QueryOrder.SIMPLE);
          for (Value value : values) {
            byte[] key = OrderedKey.of(value);
            found.addAll(index.points().getOrDefault(Value.of(key), Set.of()));
            index.intervals().search(key, found);
          }
          if (values.size() > 1) { // Each bound of a range may be satisfied by another element.
            index.intervals().addAllTo(found);
          }
        });
    return found;
  }
}
