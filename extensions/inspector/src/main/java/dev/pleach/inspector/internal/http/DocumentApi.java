package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Aggregation;
import dev.pleach.docdb.BulkWriteException;
import dev.pleach.docdb.BulkWriteResult;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionRequest;
import dev.pleach.docdb.DeleteResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.QueryPlan;
import dev.pleach.docdb.RequestMemory;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.files.DocumentFiles;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Implements the HTTP endpoints that read and write the documents of a collection. */
final class DocumentApi {
  /** A result of this size in the heap is written without building its JSON in memory. */
  private static final long STREAMED_BYTES_MIN = 128 << 10;

  private final Function<JsonNode, Collection> collections;
  private final DocumentFiles files;

  /** Creates the endpoints with a function that resolves the collection of a request. */
  DocumentApi(DocumentFiles files, Function<JsonNode, Collection> collections) {
    this.files = files;
    this.collections = collections;
  }

  Map<String, AdminServer.Handler> handlers() {
    return Map.ofEntries(
        Map.entry("doc/insert", this::insert),
        Map.entry("doc/import", this::importAll),
        Map.entry("doc/find", cancellable(this::find)),
        Map.entry("doc/aggregate", cancellable(this::aggregate)),
        Map.entry(
            "doc/count",
            cancellable((in, out) -> out.send(Json.node("count", request(in).count())))),
        Map.entry("doc/distinct", cancellable(this::distinct)),
        Map.entry("doc/update", (in, out) -> out.send(json(request(in).update()))),
        Map.entry("doc/replace", (in, out) -> out.send(json(request(in).replace()))),
        Map.entry("doc/delete", this::delete),
        Map.entry("doc/find-one-and-update", returning(CollectionRequest::findOneAndUpdate)),
        Map.entry("doc/find-one-and-replace", returning(CollectionRequest::findOneAndReplace)),
        Map.entry("doc/find-one-and-delete", returning(CollectionRequest::findOneAndDelete)),
        Map.entry("doc/bulk-write", (in, out) -> out.send(json(request(in).bulkWrite()))));
  }

  private static AdminServer.Handler cancellable(AdminServer.Handler query) {
    return (in, out) -> out.runQueries(query, in);
  }

  private AdminServer.Handler returning(Function<CollectionRequest, Optional<Document>> write) {
    return (in, out) ->
        out.send(
            write
                .apply(request(in))
                .map(found -> Json.node("document", DatabaseApi.json(found)))
                .orElseGet(Json::node));
  }

  private static void sendResults(Iterable<Value> results, AdminServer.ResponseWriter out)
      throws IOException {
    for (Value result : results) {
      if (RequestMemory.heapBytes(result, STREAMED_BYTES_MIN) < STREAMED_BYTES_MIN) {
        out.send(Json.parse("a result", dev.pleach.docdb.Json.write(result)));
      } else {
        out.sendLine(line -> RequestMemory.writeJson(result, line));
      }
    }
  }

  private void distinct(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    List<Value> values = request(in).distinct();
    out.memory().reserve(RequestMemory.heapBytes(Value.of(values), Long.MAX_VALUE));
    sendResults(values, out);
  }

  private Collection collection(JsonNode in) {
    return collections.apply(in);
  }

  private CollectionRequest request(JsonNode in) {
    return new CollectionRequest(collection(in), new JsonFields(in));
  }

  private void insert(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    JsonNode given = in.path("document");
    Iterable<Document> documents =
        given.isArray()
            ? () ->
                IntStream.range(0, given.size())
                    .mapToObj(i -> Document.parse(given.get(i).toString()))
                    .iterator()
            : List.of(new JsonFields(in).document("document"));
    // An insert must work offline, so it does not wait for the existing documents to be downloaded.
    InsertEndpoint.insert(collection(((ObjectNode) in).put("partial", true)), documents, out);
  }

  /**
   * Inserts documents like {@code insert}, but a rejected document does not prevent the others from
   * being stored.
   */
  private void importAll(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    JsonNode documents = in.path("documents");
    out.send(
        ImportEndpoint.importBatch(
            files.target(collection(in)), in.path("existing").asText("refuse"), documents, out));
  }

  private void find(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    List<String> fields = AdminApi.stringList(in, "fields");
    if (in.hasNonNull("projection") && !fields.isEmpty()) {
      throw new Failures.BadInputException("use either 'fields' or 'projection', not both");
    }
    Find find = fields.isEmpty() ? request(in).find() : projected(request(in).find(), fields);
    if (in.path("explain").asBoolean()) {
      out.send(json(find.explain()));
      return;
    }
    try (Stream<Document> found = find.stream()) {
      sendResults(found.<Value>map(Document::toValue)::iterator, out);
    }
  }

  private void aggregate(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Aggregation aggregation = request(in).aggregate();
    if (in.path("explain").asBoolean()) {
      out.send(json(aggregation.explain()));
      return;
    }
    try (Stream<Document> found = aggregation.stream()) {
      sendResults(found.<Value>map(Document::toValue)::iterator, out);
    }
  }

  private static JsonNode json(QueryPlan plan) {
    return Json.node(
        "plan",
        plan.toString(),
        "keysExamined",
        plan.keysExamined(),
        "documentsExamined",
        plan.documentsExamined());
  }

  /** Applies a projection. A leading minus excludes a field. */
  private static Find projected(Find find, List<String> fields) {
    String[] excluded =
        fields.stream()
            .filter(field -> field.startsWith("-"))
            .map(field -> field.substring(1))
            .toArray(String[]::new);
    if (excluded.length == 0) {
      return find.only(fields.toArray(String[]::new));
    }
    if (excluded.length < fields.size()) {
      throw new Failures.BadInputException(
          "fields "
              + fields
              + ": cannot mix included and excluded fields; put -"
              + " before every field or before none");
    }
    return find.without(excluded);
  }

  private static JsonNode json(BulkWriteResult result) {
    return DatabaseApi.json(
        CollectionRequest.toDocument(result)
            .with("commits", DatabaseApi.toStrings(result.commits())));
  }

  /** Returns the fields that tell a client which writes of a failed bulk write are in effect. */
  static ObjectNode json(BulkWriteException failure) {
    ObjectNode json = Json.node("result", json(failure.result()));
    ArrayNode errors = json.putArray("writeErrors");
    failure
        .failures()
        .forEach(
            (index, cause) ->
                errors.addObject().put("index", index).put("error", cause.getMessage()));
    return json;
  }

  private static ObjectNode json(UpdateResult result) {
    ObjectNode answer =
        Json.node(
            "matchedCount",
            result.matchedCount(),
            "modifiedCount",
            result.modifiedCount(),
            "commits",
            DatabaseApi.toStrings(result.commits()));
    result.upsertedId().ifPresent(id -> answer.set("upsertedId", DatabaseApi.json(id)));
    return answer;
  }

  private void delete(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    DeleteResult result = request(in).delete();
    out.send(
        Json.node(
            "deletedCount",
            result.deletedCount(),
            "commits",
            DatabaseApi.toStrings(result.commits())));
  }
}
