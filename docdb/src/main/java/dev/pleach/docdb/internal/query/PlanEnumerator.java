package dev.pleach.docdb.internal.query;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.filter.Constraint;
import dev.pleach.docdb.internal.filter.PathConstraint;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Lists the plans that can answer a query. Not thread-safe. */
final class PlanEnumerator {
  /** The number of scans from which lists of values are sorted instead of merged. */
  private static final int SCANS_MAX = 256;

  /** The number of conditions on one list that are tried. */
  private static final int VARIANTS_MAX = 4;

  /** Limits the memory of a union, whose terms can repeat a long list of values. */
  private static final int UNION_RANGES_MAX = 2 * Filter.VALUES_MAX;

  private final CollectionIndexes indexes;
  private final IndexSegment primary;
  private final Optional<SortOrder> sort;
  private final boolean maySkipKeys;

  /** Creates an enumerator for a sort order, or for any order if the sort is empty. */
  PlanEnumerator(
      CollectionIndexes indexes,
      IndexSegment primary,
      Optional<SortOrder> sort,
      boolean maySkipKeys) {
    this.indexes = indexes;
    this.primary = primary;
    this.sort = sort;
    this.maySkipKeys = maySkipKeys;
  }

  /**
   * Returns the plans for a constraint without choices. The first plan reads the primary index.
   * Each other plan reads one index whose first path is restricted or among the given paths.
   */
  List<Plan> singleIndexPlans(Constraint term, List<FieldPath> usefulPaths) {
    return singleIndexPlans(term, usefulPaths, SCANS_MAX);
  }

  private List<Plan> singleIndexPlans(Constraint term, List<FieldPath> usefulPaths, int scansMax) {
    List<Plan> plans = new ArrayList<>();
    plans.add(plan(Optional.empty(), List.of(primary), term, 0, scansMax));
    indexes.forEachReady(
        index ->
            restricts(term, Optional.of(index))
                || usefulPaths.contains(ApiBridge.fieldPaths(index).get(0)),
        (index, segments) -> {
          int variants = Math.min(VARIANTS_MAX, conditionsOnLists(segments, term));
          for (int variant = 0; variant < variants; variant++) {
            plans.add(plan(Optional.of(index), segments, term, variant, scansMax));
          }
        });
    return plans;
  }

  /**
   * Returns the unions over the alternatives of a constraint: of the plans with the fewest keys,
   * and of the plans that are in order. Returns no union if an alternative has no index.
   */
  List<Plan> unions(Constraint constraint, Function<List<Plan>, Plan> smallest) {
    if (constraint.choices().isEmpty()) {
      return List.of();
    }
    List<Constraint> terms = constraint.terms();
    List<Plan> small = new ArrayList<>();
    List<Plan> ordered = new ArrayList<>();
    long ranges = 0;
    boolean differ = false;
    for (Constraint term : terms) {
      List<Plan> plans = singleIndexPlans(term, List.of(), SCANS_MAX / terms.size());
      plans.removeIf(plan -> !plan.isNarrow());
      for (Plan plan : plans) {
        for (OrderedScan one : plan.scans()) {
          for (KeyRanges part : one.scan().bounds()) {
            ranges += part.ranges().size();
          }
        }
      }
      if (plans.isEmpty() || ranges > UNION_RANGES_MAX) {
        return List.of();
      }
      Plan best = smallest.apply(plans);
      plans.removeIf(plan -> best.isInOrder() || !plan.isInOrder());
      differ |= !plans.isEmpty();
      small.add(best);
      ordered.add(plans.isEmpty() ? best : smallest.apply(plans));
    }
    return differ ? List.of(Plan.union(small), Plan.union(ordered)) : List.of(Plan.union(small));
  }

  private Plan plan(
      Optional<Index> index,
      List<IndexSegment> segments,
      Constraint term,
      int variant,
      int scansMax) {
    List<OrderedScan> scans = new ArrayList<>();
    boolean hasDuplicates = false;
    for (IndexSegment segment : segments) {
      IndexScan scan =
          IndexScan.of(segment, term, variant)
              .map(found -> maySkipKeys ? found : found.withoutSkipping())
              .orElse(null);
      if (scan != null) {
        hasDuplicates |= scan.hasDuplicates();
        scans.addAll(
            sort.isPresent()
                ? OrderedScan.of(scan, sort.get(), scansMax / segments.size())
                : scan.splitByCertainty(term).stream().map(OrderedScan::unordered).toList());
      }
    }
    return new Plan(index, scans, restricts(term, index), hasDuplicates);
  }

  private static boolean restricts(Constraint term, Optional<Index> index) {
    FieldPath first =
        index.isPresent() ? ApiBridge.fieldPaths(index.get()).get(0) : IndexSegment.ID;
    for (PathConstraint condition : term.required()) {
      if (condition.path().equals(first)
          && !condition
              .bounds(
                  index.isPresent() ? ApiBridge.order(index.get()) : QueryOrder.SIMPLE,
                  PathKeys.Shape.SINGLE)
              .possible()
              .containsAll(KeyRanges.ALL)) {
        return true;
      }
    }
    return false;
  }

  private static int conditionsOnLists(List<IndexSegment> segments, Constraint term) {
    int most = 1;
    for (IndexSegment segment : segments) {
      for (int part = 0; part < segment.partCount(); part++) {
        if (segment.shapes().get(part).isMultikey()) {
          most = Math.max(most, IndexScan.conditionsAt(segment, part, term).size());
        }
      }
    }
    return most;
  }
}
