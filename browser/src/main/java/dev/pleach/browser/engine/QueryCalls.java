package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.WatchStart;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Handles the calls that query a collection, either once or again after each change. */
final class QueryCalls {
  private final Function<Arguments, Collection> collections;
  private final ObservationRegistry observations;

  QueryCalls(Function<Arguments, Collection> collections, ObservationRegistry observations) {
    this.collections = collections;
    this.observations = observations;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "find",
        this::find,
        "observe",
        this::observe,
        "watch",
        this::watch,
        "aggregate",
        in ->
            CallResults.ofDocuments(
                collections
                    .apply(in)
                    .aggregate(in.documents("stages"))
                    .collation(in.collation())
                    .stream()),
        "explain",
        in -> Value.of(query(in).explain().toString()),
        "count",
        in -> Value.of(query(in).count()),
        "distinct",
        in -> Value.of(collections.apply(in).distinct(in.string("path"), in.filter())));
  }

  /** Returns the query that the arguments describe. */
  private Find query(Arguments in) {
    Find find = collections.apply(in).find(in.filter()).collation(in.collation());
    find = in.has("sort") ? find.sort(sort(in)) : find;
    if (in.has("projection")) {
      find = find.projection(in.document("projection"));
    }
    find = in.optionalLong("skip").map(find::skip).orElse(find);
    return in.optionalLong("limit").map(find::limit).orElse(find);
  }

  /**
   * Returns the sort order. The order is passed as a JSON string, because the sequence of its paths
   * matters.
   */
  static Sort sort(Arguments in) {
    return in.optionalString("sort").map(Sort::parse).orElse(Sort.ascending(Document.ID));
  }

  private Value find(Arguments in) {
    try (Stream<Document> found = query(in).stream()) {
      return CallResults.ofDocuments(found);
    }
  }

  private Value observe(Arguments in) {
    String name = ObservationRegistry.name(in);
    observations.begin(name, query(in).watch(new LiveListSender(observations, name)));
    return CallHandler.noResult();
  }

  private Value watch(Arguments in) {
    String name = ObservationRegistry.name(in);
    observations.begin(
        name,
        collections
            .apply(in)
            .watch(
                in.filter(), WatchStart.NOW, change -> observations.send(name, toEvent(change))));
    // An empty event marks the start, so that the page can detect a restart in another tab.
    observations.send(name, Value.of(List.of()));
    return CallHandler.noResult();
  }

  private static Value toEvent(ChangeEvent change) {
    return Value.of(
        List.of(
            CallResults.nameOf(change.kind()),
            change.id(),
            CallResults.orNull(change.before()),
            CallResults.orNull(change.after()),
            Value.of(change.isLocal())));
  }
}
