package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.ChangeListener;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionRequest;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Find;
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
        in -> CallResults.ofDocuments(request(in).aggregate().stream()),
        "explain",
        in -> Value.of(query(in).explain().toString()),
        "count",
        in -> Value.of(request(in).count()),
        "distinct",
        in -> Value.of(request(in).distinct()));
  }

  private CollectionRequest request(Arguments in) {
    return new CollectionRequest(collections.apply(in), in);
  }

  private Find query(Arguments in) {
    Find find = request(in).find();
    return in.isSet("skipUnreadable") ? find.skipUnreadable() : find;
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
        name, collections.apply(in).watch(in.filter(), WatchStart.NOW, senderOf(name)));
    // An empty event marks the start, so that the page can detect a restart in another tab.
    observations.send(name, Value.of(List.of()));
    return CallHandler.noResult();
  }

  private ChangeListener senderOf(String name) {
    return new ChangeListener() {
      @Override
      public void changed(ChangeEvent change) {
        observations.send(name, toEvent(change));
      }

      @Override
      public void failed(RuntimeException failure) {
        observations.sendQueryFailure(name, failure);
      }
    };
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
