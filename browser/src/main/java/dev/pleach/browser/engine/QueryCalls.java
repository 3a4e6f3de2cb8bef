package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.WatchStart;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        "explain",
        in -> Value.of(query(in).explain().toString()),
        "count",
        in -> Value.of(query(in).count()),
        "distinct",
        in -> Value.of(collections.apply(in).distinct(in.string("path"), in.filter())));
  }

  /** Returns the query that the arguments describe. */
  private Find query(Arguments in) {
    Find find = collections.apply(in).find(in.filter());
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
    Filter filter = in.filter();
    Observation<List<Document>> one =
        new Observation<>(observations, name, query(in)::toList, QueryCalls::encodeDifference);
    observations.begin(
        name, collections.apply(in).watch(filter, WatchStart.NOW, change -> one.changed()));
    one.sendNow();
    return CallHandler.noResult();
  }

  /**
   * Encodes a query result as a difference, so that the page does not receive a document twice. The
   * result is an array of new documents and of ranges {@code [from, count]} of the previous result.
   */
  private static Value encodeDifference(Optional<List<Document>> before, List<Document> now) {
    List<Document> last = before.orElse(List.of());
    Map<Value, Integer> previousIndexes = new HashMap<>();
    for (int i = 0; i < last.size(); i++) {
      previousIndexes.put(last.get(i).id().orElse(Value.NULL), i);
    }
    List<Value> parts = new ArrayList<>();
    int from = 0;
    int count = 0;
    for (Document one : now) {
      int at = previousIndexes.getOrDefault(one.id().orElse(Value.NULL), -1);
      boolean isKnown = at >= 0 && last.get(at).equals(one);
      if (count > 0 && !(isKnown && at == from + count)) {
        parts.add(range(from, count));
        count = 0;
      }
      if (isKnown) {
        from = count == 0 ? at : from;
        count++;
      } else {
        parts.add(one.toValue());
      }
    }
    if (count > 0) {
      parts.add(range(from, count));
    }
    return Value.of(parts);
  }

  private static Value range(int from, int count) {
    return Value.of(List.of(Value.of(from), Value.of(count)));
  }
}
