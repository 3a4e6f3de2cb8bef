package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.QueryPlan;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.limit.Reservation;
import dev.pleach.docdb.internal.value.Counts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A sequence of compiled stages. A query replaces the leading stages, and can use indexes. */
public record Pipeline(List<StageExecutor> stages) {
  public static Pipeline bind(List<StageDefinition> definitions, QueryContext context) {
    if (definitions.size() > Stage.STAGES_MAX) {
      throw new InvalidQueryException(
          "an aggregation has at most " + Stage.STAGES_MAX + " stages, got " + definitions.size());
    }
    List<StageExecutor> stages = new ArrayList<>();
    definitions.forEach(definition -> stages.addAll(definition.bind(context)));
    for (int i = 0; i < stages.size(); i++) {
      if (stages.get(i) instanceof StageExecutor.Sorting sorting) {
        stages.set(
            i,
            new StageExecutor.Sorting(
                sorting.order(), rowsNeeded(stages.subList(i + 1, stages.size()))));
      }
    }
    return new Pipeline(stages);
  }

  /** Returns the maximum number of rows that some stages read. */
  private static long rowsNeeded(List<StageExecutor> stages) {
    long skipped = 0;
    for (StageExecutor stage : stages) {
      if (stage instanceof StageExecutor.Range range) {
        if (range.to() < Long.MAX_VALUE) {
          return Counts.saturatedAdd(skipped, range.to());
        }
        skipped = Counts.saturatedAdd(skipped, range.from());
      } else if (!(stage instanceof StageExecutor.Transform)) {
        break;
      }
    }
    return Long.MAX_VALUE;
  }

  StageExecutor.OrderDependence orderDependence() {
    return stages.stream()
        .map(StageExecutor::orderDependence)
        .filter(order -> order != StageExecutor.OrderDependence.PRESERVED)
        .findFirst()
        .orElse(StageExecutor.OrderDependence.REQUIRED);
  }

  /** Returns true if the query may skip sorting, which would buffer what an index finds. */
  boolean acceptsAnyOrder() {
    return orderDependence() == StageExecutor.OrderDependence.IGNORED;
  }

  /** Returns the filters of the leading match stages. */
  List<Filter> leadingFilters() {
    List<Filter> filters = new ArrayList<>();
    while (filters.size() < stages.size()
        && stages.get(filters.size()) instanceof StageExecutor.Match match) {
      filters.add(match.filter());
    }
    return filters;
  }

  private record Plan(Filter filter, Find find, List<StageExecutor> rest) {}

  private Plan plan(Collection collection) {
    List<Filter> filters = leadingFilters();
    Filter filter =
        filters.isEmpty() ? Filter.all() : ApiBridge.joinFilters(filters, Condition::and);
    Find find = collection.find(filter);
    int index = filters.size();
    if (index < stages.size() && stages.get(index) instanceof StageExecutor.Sorting sorting) {
      find = find.sort(ApiBridge.newSort(sorting.order()));
      index++;
    }
    List<StageExecutor> rest = stages.subList(index, stages.size());
    return new Plan(filter, find.limit(rowsNeeded(rest)), rest);
  }

  public QueryPlan explain(Collection collection) {
    return ApiBridge.explain(plan(collection).find(), !acceptsAnyOrder());
  }

  /**
   * Runs the pipeline on a collection.
   *
   * @param collections returns another collection of the database by its name
   */
  public Stream<Document> stream(Collection input, Function<String, Collection> collections) {
    Iterator<Row> rows =
        run(new Sources(input, collections, new HashMap<>(), Reservation.current()));
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(rows, Spliterator.ORDERED), false)
        .map(Row::toDocument);
  }

  PipelineRun run(Sources sources) {
    Plan plan = plan(sources.input());
    Condition condition = ApiBridge.conditionIn(sources.input(), plan.filter());
    Function<Value, Row> rows = condition.wordSearches().isEmpty() ? Row::of : condition::withScore;
    Stream<Document> found =
        acceptsAnyOrder() ? ApiBridge.inAnyOrder(plan.find()) : plan.find().stream();
    return new PipelineRun(
        plan.rest(), found.map(document -> rows.apply(document.toValue())).iterator(), sources);
  }

  /** Runs the pipeline on the given documents instead of a collection. */
  PipelineRun run(List<Value> documents, Sources sources) {
    return new PipelineRun(stages, documents.stream().map(Row::of).iterator(), sources);
  }
}
