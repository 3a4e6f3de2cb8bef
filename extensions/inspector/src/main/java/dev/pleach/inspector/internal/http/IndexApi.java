package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Collation;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionRequest;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.IndexStatus;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Implements the HTTP endpoints that manage the indexes of a collection on this node. */
final class IndexApi {
  private static final int PROGRESS_INTERVAL_SECONDS = 1;

  private final Function<JsonNode, Collection> collections;

  /** Creates the endpoints with a function that resolves the collection of a request. */
  IndexApi(Function<JsonNode, Collection> collections) {
    this.collections = collections;
  }

  Map<String, AdminServer.Handler> handlers() {
    return Map.of(
        "index/create", this::create,
        "index/list", (in, out) -> out.sendEach(collections.apply(in).indexes(), IndexApi::json),
        "index/drop", this::drop);
  }

  private Index index(JsonNode in) {
    return new CollectionRequest(collections.apply(in), new JsonFields(in)).index();
  }

  /**
   * Creates an index, and streams the progress until the index is ready. The build continues if the
   * client disconnects.
   */
  private void create(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Collection collection = collections.apply(in);
    Index index = index(in);
    CompletableFuture<Void> ready = collection.createIndexAsync(index).toCompletableFuture();
    while (!awaitReady(ready)) {
      send(collection, index, out);
    }
    send(collection, index, out);
  }

  private static boolean awaitReady(CompletableFuture<Void> ready) {
    try {
      ready.copy().completeOnTimeout(null, PROGRESS_INTERVAL_SECONDS, TimeUnit.SECONDS).join();
      return ready.isDone();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private static void send(Collection collection, Index index, AdminServer.ResponseWriter out)
      throws IOException {
    for (IndexStatus status : collection.indexes()) {
      if (status.index().equals(index)) {
        out.send(json(status));
      }
    }
  }

  private void drop(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Index index = index(in);
    if (!collections.apply(in).dropIndex(index)) {
      throw new Failures.BadInputException(
          "there is no index on " + index + "; 'index list' shows the existing indexes");
    }
    out.send(Json.node("dropped", index.paths()));
  }

  private static ObjectNode json(IndexStatus status) {
    List<String> paths = status.index().paths();
    ObjectNode json = Json.node("paths", paths, "ready", status.isReady());
    if (status.index().isText()) {
      json.put("text", true);
    }
    if (!status.index().collation().equals(Collation.SIMPLE)) {
      json.set("collation", DatabaseApi.json(status.index().collation().toDocument()));
    }
    return status.isReady()
        ? json
        : json.put("documents", status.documents()).put("of", status.documentsInAll());
  }
}
