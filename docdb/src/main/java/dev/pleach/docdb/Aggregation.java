package dev.pleach.docdb;

import dev.pleach.docdb.internal.aggregate.Step;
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
 * {@link Stage}s over the documents of a collection, run each time the result is asked for. The
 * documents come to the first stage in the order of their {@code _id}.
 *
 * <p>An immutable value, safe to share between threads. It runs on the thread that asks, and sees
 * commits beside it as a {@link Find} does; within a transaction it sees the writes of that. With a
 * lookup it is a blocking call, which throws {@link UnknownCollectionException} if the other
 * collection is not there.
 */
public final class Aggregation {
  private final Collection collection;
  private final Function<String, Collection> collections;
  private final List<Step> steps;

  private Aggregation(
      Collection collection, Function<String, Collection> collections, List<Step> steps) {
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

  /** Returns the aggregation with each of its sorts {@linkplain Sort#in by a language's rules}. */
  public Aggregation sortingIn(Locale language) {
    List<Step> changed = new ArrayList<>(steps);
    changed.replaceAll(
        step ->
            step instanceof Step.Sorting own
                ? new Step.Sorting(own.sort().in(language), own.wanted())
                : step);
    return new Aggregation(collection, collections, changed);
  }

  /** Runs it and returns the documents. */
  public List<Document> toList() {
    return readConsistently(Stream::toList);
  }

  /** Runs it and returns the first document, or empty. */
  public Optional<Document> first() {
    return readConsistently(Stream::findFirst);
  }

  /** Opening a collection blocks, so repeated runs reuse the collections of the first run. */
  private <T> T readConsistently(Function<Stream<Document>, T> collector) {
    Map<String, Collection> opened = new HashMap<>();
    return collection
        .access()
        .readConsistently(
            () -> collector.apply(stream(name -> opened.computeIfAbsent(name, collections))));
  }

  /** Runs it and returns the documents one by one; up to a group or sort, as they are found. */
  public Stream<Document> stream() {
    return stream(collections);
  }

  private Stream<Document> stream(Function<String, Collection> others) {
    Plan plan = plan();
    Stream<Document> documents =
        plan.isAnyOrder() ? plan.find().inAnyOrder() : plan.find().stream();
    for (Step step : plan.rest()) {
      documents = step.run(documents, others);
    }
    return documents;
  }

  /** Returns how the first stages find their documents. */
  public QueryPlan explain() {
    Plan plan = plan();
    QueryPlan found = plan.find().explain();
    return plan.isAnyOrder() ? new QueryPlan(found.index(), found.isNarrow(), true) : found;
  }

  /**
   * The first stages as a query, and the others.
   *
   * @param isAnyOrder whether the query need not sort, which would hold all that an index finds
   */
  private record Plan(Find find, boolean isAnyOrder, List<Step> rest) {}

  private Plan plan() {
    int at = 0;
    List<Filter> filters = new ArrayList<>();
    while (at < steps.size() && steps.get(at) instanceof Step.Match match) {
      filters.add(match.filter());
      at++;
    }
    Find find =
        collection.find(filters.isEmpty() ? Filter.all() : Filter.join(filters, Condition::and));
    boolean isAnyOrder =
        steps.stream()
            .map(Step::order)
            .filter(order -> order != Step.Order.PASSED)
            .findFirst()
            .equals(Optional.of(Step.Order.IGNORED));
    if (at < steps.size() && steps.get(at) instanceof Step.Sorting sorting) {
      find = find.sort(sorting.sort());
      at++;
    }
    find = find.limit(wantedFrom(at));
    List<Step> rest = new ArrayList<>();
    for (; at < steps.size(); at++) {
      rest.add(prepared(at));
    }
    return new Plan(find, isAnyOrder, rest);
  }

  private Step prepared(int at) {
    Step step = steps.get(at);
    if (step instanceof Step.Match match) {
      return new Step.Match(collection.local().indexes().bound(match.filter()));
    }
    return step instanceof Step.Sorting own
        ? new Step.Sorting(own.sort(), wantedFrom(at + 1))
        : step;
  }

  /** Returns how many documents will do for the steps from one on. */
  private long wantedFrom(int at) {
    long skipped = 0;
    for (Step step : steps.subList(at, steps.size())) {
      if (step instanceof Step.Limit limit) {
        return Counts.saturatedAdd(skipped, limit.count());
      }
      if (!(step instanceof Step.Skip skip)) {
        break;
      }
      skipped = Counts.saturatedAdd(skipped, skip.count());
    }
    return Long.MAX_VALUE;
  }
}
