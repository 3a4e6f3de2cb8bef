package dev.pleach.node.docs;

import static dev.pleach.node.internal.text.Json.node;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.node.docs.ApiEntry.Field;
import dev.pleach.node.internal.text.Json;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Generates the OpenAPI 3.1 description of the HTTP API. */
public final class OpenApi {
  private static final Set<String> JSON_TYPES =
      Set.of("string", "integer", "boolean", "object", "null");

  /** Objects at this depth take one line, which keeps the file and the diffs short. */
  private static final int SINGLE_LINE_DEPTH = 4;

  private static final String TEMPLATE =
      """
      {"openapi": "3.1.0",
       "info": {"title": "Pleach node", "version": "1", "description":
         "A response schema describes one line. A late failure adds a line with the field $failure."},
       "servers": [{"url": "http://{address}", "variables": {"address":
         {"default": "127.0.0.1:8001", "description": "The value of --http."}}}],
       "security": [{"token": []}, {}],
       "paths": {},
       "components": {
         "securitySchemes": {"token": {"type": "http", "scheme": "bearer"}},
         "parameters": {"MediaType": {"name": "type", "in": "query", "schema": {"type": "string"},
           "description": "The media type to store instead of the Content-Type."}},
         "responses": {"Error": {"description": "The request failed.",
           "content": {"application/json": {"schema": {"type": "object",
             "properties": {"error": {"type": "string"}}, "required": ["error"]}}}}}}}
      """;

  private final List<ApiEntry> entries;

  public OpenApi(List<ApiEntry> entries) {
    this.entries = entries;
  }

  /** Returns the description as JSON. */
  public String render() {
    JsonNode root = Json.parse("the template", TEMPLATE);
    for (ApiEntry entry : entries) {
      if (entry.isRoute()) {
        root.withObject("/paths").set(entry.path(), node("post", operation(entry)));
      } else {
        root.withObject("/components/schemas")
            .set(entry.name(), schema(entry.fields()).put("description", entry.description()));
      }
    }
    return format(root, 0) + "\n";
  }

  private ObjectNode operation(ApiEntry route) {
    ObjectNode operation =
        node(
            "operationId", route.name().replaceAll("[/-]", "_"),
            "tags", List.of(route.section()),
            "description", route.description());
    if (isBinary(route.request())) {
      operation.putArray("parameters").add(reference("parameters/MediaType"));
    }
    // The body is always required, because clients omit the Content-Type together with the body.
    operation.set("requestBody", body("application/json", route.request()).put("required", true));
    ObjectNode success =
        body("application/x-ndjson", route.response())
            .put("description", route.hasManyLines() ? "One value per line." : "One value.");
    return operation.set(
        "responses", node("200", success, "default", reference("responses/Error")));
  }

  private static boolean isBinary(List<Field> fields) {
    return fields.stream().anyMatch(field -> field.type().equals("binary"));
  }

  private ObjectNode body(String mediaType, List<Field> fields) {
    return node(
        "content",
        isBinary(fields)
            ? node("application/octet-stream", node(), "*/*", node())
            : node(mediaType, node("schema", schema(fields))));
  }

  private ObjectNode schema(List<Field> fields) {
    if (fields.size() == 1 && !fields.get(0).hasName()) {
      return typeSchema(fields.get(0).type());
    }
    ObjectNode schema = node("type", "object");
    for (Field field : fields) {
      if (field.hasName()) {
        schema.withObjectProperty("properties").set(field.name(), typeSchema(field.type()));
      } else {
        schema.withArrayProperty("allOf").add(typeSchema(field.type()));
      }
      if (field.isRequired()) {
        schema.withArrayProperty("required").add(field.name());
      }
    }
    return schema;
  }

  private ObjectNode typeSchema(String type) {
    if (type.matches("('\\w+'\\|?)+")) {
      return node("type", "string", "enum", List.of(type.replace("'", "").split("\\|", -1)));
    }
    if (type.contains("|")) {
      return node("anyOf", Stream.of(type.split("\\|", -1)).map(this::typeSchema).toList());
    }
    if (type.endsWith("[]")) {
      return node("type", "array", "items", typeSchema(type.substring(0, type.length() - 2)));
    }
    if (JSON_TYPES.contains(type)) {
      return node("type", type);
    }
    return type.equals("any") ? node() : namedType(type);
  }

  private ObjectNode namedType(String name) {
    if (entries.stream().noneMatch(entry -> !entry.isRoute() && entry.name().equals(name))) {
      throw new IllegalArgumentException(ApiEntry.SOURCE + " does not define the type " + name);
    }
    return reference("schemas/" + name);
  }

  private static ObjectNode reference(String component) {
    return node("$ref", "#/components/" + component);
  }

  private static String format(JsonNode value, int depth) {
    if (!value.isObject() || depth == SINGLE_LINE_DEPTH) {
      return value.toString();
    }
    String indent = "  ".repeat(depth);
    return value.properties().stream()
        .map(
            field ->
                indent + "  \"" + field.getKey() + "\": " + format(field.getValue(), depth + 1))
        .collect(joining(",\n", "{\n", "\n" + indent + "}"));
  }
}
