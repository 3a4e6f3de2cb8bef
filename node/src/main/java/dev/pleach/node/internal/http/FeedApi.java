package dev.pleach.node.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.FeedEntry;
import dev.pleach.docdb.RequestMemory;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Implements the HTTP endpoint for the change feed of a collection. */
final class FeedApi {
  private static final int CHANGES_DEFAULT = 1_000;
  private static final int AWAIT_MILLIS_MAX = 60_000;

  private final Function<JsonNode, Collection> collections;

  FeedApi(Function<JsonNode, Collection> collections) {
    this.collections = collections;
  }

  Map<String, AdminServer.Handler> handlers() {
    return Map.of("doc/changes", this::changes);
  }

  private void changes(JsonNode request, AdminServer.ResponseWriter out) throws IOException {
    JsonFields in = new JsonFields(request);
    String position = in.has("position") ? in.string("position") : FeedEntry.START;
    int limit = integerInRange(in, "limit", 1, FeedEntry.LIMIT_MAX).orElse(CHANGES_DEFAULT);
    int millis = integerInRange(in, "maxAwaitTimeMS", 0, AWAIT_MILLIS_MAX).orElse(0);
    Collection collection = collections.apply(request);
    out.interruptAtShutdown();
    List<FeedEntry> entries = collection.changes(position, limit, Duration.ofMillis(millis));
    entries.forEach(
        entry ->
            entry
                .document()
                .ifPresent(
                    one ->
                        out.memory()
                            .reserve(RequestMemory.heapBytes(one.toValue(), Long.MAX_VALUE))));
    out.sendEach(entries, FeedApi::json);
  }

  private static Optional<Integer> integerInRange(JsonFields in, String name, int min, int max) {
    Optional<Long> given = in.optionalLong(name);
    if (given.isPresent() && (given.get() < min || given.get() > max)) {
      throw new Failures.BadInputException(
          "'" + name + "' must be from " + min + " to " + max + ", got " + given.get());
    }
    return given.map(Long::intValue);
  }

  private static ObjectNode json(FeedEntry entry) {
    ObjectNode json =
        Json.node(
            "position", entry.position(), "kind", entry.kind().name().toLowerCase(Locale.ROOT));
    if (entry.kind() != FeedEntry.Kind.RESET) {
      json.set(Document.ID, DatabaseApi.json(entry.id()));
    }
    entry.document().ifPresent(document -> json.set("document", DatabaseApi.json(document)));
    return json;
  }
}
