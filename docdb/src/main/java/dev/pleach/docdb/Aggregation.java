package dev.pleach.docdb;

import dev.pleach.docdb.internal.aggregate.StageExecutor;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.value.Counts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An aggregation pipeline that passes the documents of a collection through a sequence of
 * {@linkplain Stage stages}. The pipeline runs each time a result is requested. The first stage
 * receives the documents in {@code _id} order.
 *
 * <p>The pipeline runs on the calling thread, and has the same isolation from concurrent commits as
 * a {@link Find}. Inside a transaction, the pipeline sees the writes of the transaction. Running a
 * pipeline with a {@linkplain Stage#lookup lookup stage} is a blocking call, which throws {@link
 * UnknownCollectionException} if the other collection is unknown.
 *
 * <p>Immutable and thread-safe.
 */
public final class Aggregation {
  private final Collection collection;
  private final Function<String, Collection> collections;
  private final List<StageExecutor> steps;

  private Aggregation(
      Collection collection, Function<String, Collection> collections, List<StageExecutor> steps) {
    this.collection = collection;
    this.collections = collections;
    this.steps = steps;
  }

  static Aggregation of(
      Collection collection,
      Function<String, Collection> collections,
      List<? extends StageLike> stages) {
    if (stages.size() > Stage.STAGES_MAX) {
      throw new InvalidQueryException(
          "an aggregation has at most " + Stage.STAGES_MAX + " stages, got " + stages.size());
    }
    return new Aggregation(collection, collections, stages.stream().map(Stage::step).toList());
  }

  /**
   * Returns a copy of this aggregation in which every sort stage compares strings {@linkplain
   * Sort#in by the rules of a language}.
   */
  public Aggregation sortingIn(Locale language) {
    List<StageExecutor> changed = new ArrayList<>(steps);
    changed.replaceAll(
        step ->
            step instanceof StageExecutor.Sorting sortStep
                ? new StageExecutor.Sorting(sortStep.sort().in(language), sortStep.limit())
                : step);
    return new Aggregation(collection, collections, changed);
  }

  /** Runs the pipeline and returns all resulting documents. */
  public List<Document> toList() {
    return readConsistently(Stream::toList);
  }

  /** Runs the pipeline and returns the first resulting document, or empty if there is none. */
  public Optional<Document> first() {
    return readConsistently(Stream::findFirst);
  }

  /**
   * Runs the pipeline in isolation from transactions, which may take several attempts. Opening a
   * collection blocks, so later attempts reuse the collections of the first attempt.
   */
  private <T> T readConsistently(Function<Stream<Document>, T> collector) {
    Map<String, Collection> opened = new HashMap<>();
    return collection
        .access()
        .readConsistently(
            () -> collector.apply(stream(name -> opened.computeIfAbsent(name, collections))));
  }

  /**
   * Runs the pipeline and returns the resulting documents as a stream. Documents are processed one
   * at a time as they are found, up to the first group or sort stage.
   */
  public Stream<Document> stream() {
    return stream(collections);
  }

  private Stream<Document> stream(Function<String, Collection> collectionsByName) {
    Plan plan = plan();
    Stream<Document> documents =
        plan.isAnyOrder() ? plan.find().inAnyOrder() : plan.find().stream();
    for (StageExecutor step : plan.rest()) {
      documents = step.run(documents, collectionsByName);
    }
    return documents;
  }

  /** Returns the plan of the query that the leading stages use to find their documents. */
  public QueryPlan explain() {
    Plan plan = plan();
    QueryPlan found = plan.find().explain();
    return plan.isAnyOrder() ? new QueryPlan(found.index(), found.isNarrow(), true) : found;
  }

  /**
   * A pipeline split into a query, which replaces the leading stages, and the remaining stages.
   *
   * @param isAnyOrder whether the query may skip sorting, which would buffer every document that an
   *     index finds
   */
  private record Plan(Find find, boolean isAnyOrder, List<StageExecutor> rest) {}

  private Plan plan() {
    int index = 0;
    List<Filter> filters = new ArrayList<>();
    while (index < steps.size() && steps.get(index) instanceof StageExecutor.Match match) {
      filters.add(match.filter());
      index++;
    }
    Find find =
        collection.find(filters.isEmpty() ? Filter.all() : Filter.join(filters, Condition::and));
    boolean isAnyOrder =
        steps.stream()
            .map(StageExecutor::orderDependence)
            .filter(order -> order != StageExecutor.OrderDependence.PRESERVED)
            .findFirst()
            .equals(Optional.of(StageExecutor.OrderDependence.IGNORED));
    if (index < steps.size() && steps.get(index) instanceof StageExecutor.Sorting sorting) {
      find = find.sort(sorting.sort());
      index++;
    }
    find = find.limit(documentsNeededFrom(index));
    List<StageExecutor> rest = new ArrayList<>();
    for (; index < steps.size(); index++) {
      rest.add(prepareStep(index));
    }
    return new Plan(find, isAnyOrder, rest);
  }

  private StageExecutor prepareStep(int index) {
    StageExecutor step = steps.get(index);
    if (step instanceof StageExecutor.Match match) {
      return new StageExecutor.Match(collection.local().indexes().bindTextSearch(match.filter()));
    }
    return step instanceof StageExecutor.Sorting sortStep
        ? new StageExecutor.Sorting(sortStep.sort(), documentsNeededFrom(index + 1))
        : step;
  }

  /** Returns the maximum number of documents that the steps from the given index onward need. */
  private long documentsNeededFrom(int index) {
    long skipped = 0;
    for (StageExecutor step : steps.subList(index, steps.size())) {
      if (step instanceof StageExecutor.Limit limit) {
        return Counts.saturatedAdd(skipped, limit.count());
      }
      if (!(step instanceof StageExecutor.Skip skip)) {
        break;
      }
      skipped = Counts.saturatedAdd(skipped, skip.count());
    }
    return Long.MAX_VALUE;
  }
}
