package dev.pleach.node.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Aggregation;
import dev.pleach.docdb.Collation;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.DeleteResult;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.QueryPlan;
import dev.pleach.docdb.RequestMemory;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.files.DocumentFiles;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
    return Map.of(
        "doc/insert", this::insert,
        "doc/import", this::importAll,
        "doc/find", cancellable(this::find),
        "doc/aggregate", cancellable(this::aggregate),
        "doc/count", cancellable((in, out) -> out.send(Json.node("count", query(in).count()))),
        "doc/distinct", cancellable(this::distinct),
        "doc/update", this::update,
        "doc/replace", this::replace,
        "doc/delete", this::delete);
  }

  private static AdminServer.Handler cancellable(AdminServer.Handler query) {
    return (in, out) -> out.runQueries(query, in);
  }

  private static Duration maxTime(JsonNode in) {
    return Duration.ofMillis(in.hasNonNull("maxTimeMS") ? integerArgument(in, "maxTimeMS") : 0);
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
    List<Value> values =
        collection(in)
            .distinct(
                AdminApi.requiredString(in, "path"), filter(withoutCollation(in)), maxTime(in));
    out.memory().reserve(RequestMemory.heapBytes(Value.of(values), Long.MAX_VALUE));
    sendResults(values, out);
  }

  private Collection collection(JsonNode in) {
    return collections.apply(in);
  }

  static Document document(JsonNode in, String name) {
    JsonNode value = in.path(name);
    if (!value.isObject()) {
      throw new Failures.BadInputException("'" + name + "' is required and must be a JSON object");
    }
    return Document.parse(value.toString());
  }

  private Find query(JsonNode in) {
    return collection(in).find(filter(in)).collation(collation(in)).maxTime(maxTime(in));
  }

  /** Rejects an option of MongoDB, because ignoring the option would select other documents. */
  private static void reject(JsonNode in, String option, String remedy) {
    if (in.has(option)) {
      throw new Failures.BadInputException(
          "this call does not support '" + option + "'; " + remedy);
    }
  }

  private static JsonNode withoutCollation(JsonNode in) {
    reject(in, "collation", "use doc/find with the collation, and then filter by _id");
    return in;
  }

  private static Filter filterOfWrite(JsonNode in) {
    reject(in, "multi", "use 'many'");
    return Filter.parse(document(withoutCollation(in), "filter"));
  }

  private static Filter filter(JsonNode in) {
    reject(in, "query", "use 'filter'");
    return Filter.parse(in.has("filter") ? document(in, "filter") : Document.EMPTY);
  }

  private void insert(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    JsonNode given = in.path("document");
    Iterable<Document> documents =
        given.isArray()
            ? () ->
                IntStream.range(0, given.size())
                    .mapToObj(i -> Document.parse(given.get(i).toString()))
                    .iterator()
            : List.of(document(in, "document"));
    // An insert must work offline, so it does not wait for the existing documents to be downloaded.
    InsertEndpoint.insert(collection(((ObjectNode) in).put("partial", true)), documents, out);
  }

  /**
   * Inserts documents like {@code insert}, but a rejected document does not prevent the others from
   * being stored.
   */
  private void importAll(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    JsonNode documents = in.path("documents");
    if (!documents.isArray()) {
      throw new Failures.BadInputException("'documents' is required and must be a JSON array");
    }
    out.send(
        ImportEndpoint.importBatch(
            files.target(collection(in)),
            in.path("existing").asText("refuse"),
            documents,
            out.memory()));
  }

  private void find(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Find find = query(in);
    if (in.has("sort")) {
      find = find.sort(Sort.parse(in.path("sort").toString()));
    }
    if (in.has("skip")) {
      find = find.skip(integerArgument(in, "skip"));
    }
    if (in.has("limit")) {
      find = find.limit(integerArgument(in, "limit"));
    }
    List<String> fields = AdminApi.stringList(in, "fields");
    if (in.has("projection")) {
      if (!fields.isEmpty()) {
        throw new Failures.BadInputException("use either 'fields' or 'projection', not both");
      }
      find = find.projection(document(in, "projection"));
    } else if (!fields.isEmpty()) {
      find = projected(find, fields);
    }
    if (in.path("explain").asBoolean()) {
      out.send(json(find.explain()));
      return;
    }
    try (Stream<Document> found = find.stream()) {
      sendResults(found.<Value>map(Document::toValue)::iterator, out);
    }
  }

  private void aggregate(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    if (!in.path("stages").isArray()) {
      throw new Failures.BadInputException("'stages' is required and must be a JSON array");
    }
    Aggregation plain = collection(in).aggregate(Stage.parseAll(in.path("stages").toString()));
    Aggregation aggregation = plain.collation(collation(in)).maxTime(maxTime(in));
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

  static Collation collation(JsonNode in) {
    return in.has("collation") ? Collation.parse(document(in, "collation")) : Collation.SIMPLE;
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

  private static long integerArgument(JsonNode in, String name) {
    JsonNode value = in.path(name);
    if (!value.isIntegralNumber() || !value.canConvertToLong()) {
      throw new Failures.BadInputException("'" + name + "' must be an integer, got " + value);
    }
    return value.longValue();
  }

  private void update(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Filter filter = filterOfWrite(in);
    Update update =
        in.path("update").isArray()
            ? Update.pipeline(Stage.parseAll(in.path("update").toString()))
            : Update.parse(document(in, "update"));
    Collection collection = collection(in);
    boolean isMany = in.path("many").asBoolean();
    if (isMany && in.path("upsert").asBoolean()) {
      throw new Failures.BadInputException("'upsert' works with one document, not with 'many'");
    }
    out.send(
        json(
            isMany
                ? collection.updateMany(filter, update)
                : collection.updateOne(filter, update, options(in))));
  }

  private void replace(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Filter filter = filterOfWrite(in);
    Document document = document(in, "document");
    out.send(json(collection(in).replaceOne(filter, document, options(in))));
  }

  private static UpdateOptions options(JsonNode in) {
    return in.path("upsert").asBoolean() ? UpdateOptions.upsert() : UpdateOptions.defaults();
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
    Filter filter = filterOfWrite(in);
    Collection collection = collection(in);
    DeleteResult result =
        in.path("many").asBoolean() ? collection.deleteMany(filter) : collection.deleteOne(filter);
    out.send(
        Json.node(
            "deletedCount",
            result.deletedCount(),
            "commits",
            DatabaseApi.toStrings(result.commits())));
  }
}
