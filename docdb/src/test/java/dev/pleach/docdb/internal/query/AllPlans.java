package dev.pleach.docdb.internal.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.catalog.LocalCollection;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.filter.Constraint;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs every plan of a query, and not only the plan that the planner would choose. */
public final class AllPlans {
  private AllPlans() {}

  /** Asserts that each plan finds the expected documents, which are sorted and not limited. */
  public static void assertResults(
      LocalCollection collection,
      Filter filter,
      SortOrder sort,
      long limit,
      List<Document> expected) {
    QueryExecution run =
        new QueryExecution(
            collection.scope(), filter::matches, sort, new QueryStatistics(), () -> {});
    List<Value> ids = expected.stream().map(document -> document.id().orElseThrow()).toList();
    for (Plan plan : plans(collection, filter, Optional.of(sort), true)) {
      for (long keys : List.of(0L, 20L, 100_000L)) {
        PlanExecutor executor = new PlanExecutor(plan, run, limit);
        var _ = executor.prefetch(keys);
        assertThat(ids(executor.inOrder().limit(limit)))
            .as("sorted by %s", plan.index())
            .isEqualTo(ids.stream().limit(limit).toList());
      }
    }
    for (Plan plan : plans(collection, filter, Optional.empty(), limit % 2 == 1)) {
      List<Value> found = ids(new PlanExecutor(plan, run, limit).inAnyOrder());
      assertThat(Set.copyOf(found))
          .as("found by %s", plan.index())
          .isEqualTo(Set.copyOf(ids))
          .hasSameSizeAs(found);
      assertThat(new PlanExecutor(plan, run, limit).count())
          .as("counted by %s", plan.index())
          .isEqualTo(ids.size());
    }
  }

  private static List<Value> ids(Source<Document> documents) {
    return PlannedQuery.stream(documents.iterator())
        .map(document -> document.id().orElseThrow())
        .toList();
  }

  private static List<Plan> plans(
      LocalCollection collection, Filter filter, Optional<SortOrder> sort, boolean maySkipKeys) {
    PlanEnumerator enumerator =
        new PlanEnumerator(
            collection.indexes(),
            IndexSegment.primary(collection.scope().requireOpen()),
            sort,
            maySkipKeys);
    Constraint constraint = ApiBridge.condition(filter).constraint(false);
    List<Plan> plans =
        enumerator.singleIndexPlans(
            constraint.withoutChoices(),
            sort.map(order -> order.pathsUpTo(IndexSegment.ID)).orElse(List.of()));
    plans.addAll(enumerator.unions(constraint, options -> options.get(0)));
    plans.addAll(enumerator.unions(constraint, options -> options.get(options.size() - 1)));
    return plans;
  }
}
