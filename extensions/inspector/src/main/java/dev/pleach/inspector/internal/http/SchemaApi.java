package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Misfit;
import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Implements the HTTP endpoints for the schema that this node enforces in a collection. */
final class SchemaApi {
  private final Function<JsonNode, Collection> collections;

  SchemaApi(Function<JsonNode, Collection> collections) {
    this.collections = collections;
  }

  Map<String, AdminServer.Handler> handlers() {
    return Map.of(
        "collection/schema", this::schema, "collection/schema-violations", this::violations);
  }

  private void schema(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Collection collection = collections.apply(in);
    if (in.hasNonNull("schema")) {
      collection.setSchema(new JsonFields(in).document("schema"));
    }
    out.send(
        Json.node(
            "schema",
            DatabaseApi.json(collection.schema()),
            "newestVersion",
            collection.newestSchemaVersion()));
  }

  private void violations(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    try (Stream<Misfit> found = collections.apply(in).schemaViolations()) {
      out.sendEach(
          found::iterator,
          one -> Json.node(Document.ID, DatabaseApi.json(one.id()), "reason", one.reason()));
    }
  }
}
