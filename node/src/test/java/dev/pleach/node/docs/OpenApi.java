package dev.pleach.node.docs;

import static dev.pleach.inspector.internal.text.Json.node;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.http.ApiDescription;
import dev.pleach.inspector.internal.http.ApiEntry;
import dev.pleach.inspector.internal.http.ApiEntry.Field;
import dev.pleach.inspector.internal.http.ApiEntry.ResponseKind;
import dev.pleach.inspector.internal.text.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Generates the OpenAPI 3.1 description of the routes under {@code /v2/}. */
public final class OpenApi {
  /** Objects at this depth take one line, which keeps the file and the diffs short. */
  private static final int SINGLE_LINE_DEPTH = 4;

  private static final String TEMPLATE =
      """
      {"openapi": "3.1.0",
       "info": {"title": "Pleach node", "version": "2", "description":
         "A failure after status 200 makes the body invalid JSON, and the last line gives the reason."},
       "servers": [{"url": "http://{address}", "variables": {"address":
         {"default": "127.0.0.1:8001", "description": "The value of --http."}}}],
       "security": [{"token": []}],
       "paths": {},
       "components": {
         "securitySchemes": {"token": {"type": "http", "scheme": "bearer"}},
         "parameters": {"MediaType": {"name": "type", "in": "query", "schema": {"type": "string"},
           "description": "The media type to store instead of the Content-Type."}},
         "responses": {"Error": {"description": "The request failed.",
           "content": {"application/json": {"schema": {"$ref": "#/components/schemas/ErrorResponse"}}}}},
         "schemas": {
           "JsonObject": {"type": "object", "additionalProperties": true}}}}
      """;

  private final ApiDescription description;
  private final Map<String, ObjectNode> schemas = new TreeMap<>();

  public OpenApi(ApiDescription description) {
    this.description = description;
  }

  /** Returns the description as JSON. */
  public String render() {
    JsonNode root = Json.parse("the template", TEMPLATE);
    for (ApiEntry entry : description.entries()) {
      if (entry.isJsonRoute()) {
        root.withObject("/paths").set("/v2/" + entry.name(), node("post", operation(entry)));
      }
    }
    var _ = namedType(description.type("ErrorResponse")); // The template refers to this type.
    root.withObject("/components/schemas").setAll(schemas);
    return format(root, 0) + "\n";
  }

  private ObjectNode operation(ApiEntry route) {
    ObjectNode operation =
        node(
            "operationId", route.name().replaceAll("[/-]", "_"),
            "tags", List.of(route.section().split(" ", 2)[0]),
            "description", route.description());
    if (isBinary(route.request())) {
      operation.putArray("parameters").add(reference("parameters/MediaType"));
    }
    // The body is always required, because clients omit the Content-Type together with the body.
    operation.set("requestBody", request(route).put("required", true));
    ObjectNode success = response(route).put("description", "The request succeeded.");
    return operation.set(
        "responses", node("200", success, "default", reference("responses/Error")));
  }

  private static boolean isBinary(List<Field> fields) {
    return fields.stream().anyMatch(field -> field.type().equals("binary"));
  }

  private ObjectNode request(ApiEntry route) {
    if (isBinary(route.request())) {
      return binaryBody();
    }
    ObjectNode schema = objectSchema(route.request()).put("additionalProperties", false);
    return jsonBody(define(className(route) + "Request", schema));
  }

  private ObjectNode response(ApiEntry route) {
    if (isBinary(route.response())) {
      return binaryBody();
    }
    ObjectNode schema =
        ApiEntry.soleType(route.response())
            .map(this::typeSchema)
            .orElseGet(() -> define(className(route) + "Result", objectSchema(route.response())));
    return jsonBody(
        route.responseKind() == ResponseKind.LINES
            ? node("type", "array", "items", schema)
            : schema);
  }

  private static ObjectNode jsonBody(ObjectNode schema) {
    return node("content", node("application/json", node("schema", schema)));
  }

  private static ObjectNode binaryBody() {
    ObjectNode schema = node("type", "string", "format", "binary");
    return node("content", node("application/octet-stream", node("schema", schema)));
  }

  private static String className(ApiEntry route) {
    return Stream.of(route.name().split("[/-]", -1))
        .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
        .collect(joining());
  }

  /** Copies the fields of included types, because generators disagree about {@code allOf}. */
  private ObjectNode objectSchema(List<Field> fields) {
    ObjectNode schema = node("type", "object", "properties", node());
    for (Field field : description.flatten(fields)) {
      schema.withObjectProperty("properties").set(field.name(), typeSchema(field.type()));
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
      return unionSchema(List.of(type.split("\\|", -1)));
    }
    if (type.endsWith("[]")) {
      return node("type", "array", "items", typeSchema(ApiEntry.elementType(type)));
    }
    if (type.endsWith("{}")) {
      return node("type", "object", "additionalProperties", typeSchema(ApiEntry.elementType(type)));
    }
    return switch (type) {
      case "any" -> node();
      case "string", "boolean", "null" -> node("type", type);
      case "integer" -> node("type", type, "format", "int64");
      case "object" -> reference("schemas/JsonObject");
      default -> namedType(description.type(type));
    };
  }

  private ObjectNode unionSchema(List<String> types) {
    ObjectNode schema = node("anyOf", types.stream().map(this::typeSchema).toList());
    // OpenAPI Generator writes invalid Java for this union. The name lets users map the union to
    // Object.
    return types.equals(List.of("object", "object[]")) ? define("ObjectOrArray", schema) : schema;
  }

  private ObjectNode namedType(ApiEntry type) {
    ObjectNode schema =
        ApiEntry.soleType(type.fields())
            .map(this::typeSchema)
            .orElseGet(() -> objectSchema(type.fields()));
    return define(type.name(), schema.put("description", type.description()));
  }

  /** Names a schema, so that generators derive a stable class name. */
  private ObjectNode define(String name, ObjectNode schema) {
    ObjectNode earlier = schemas.put(name, schema);
    if (earlier != null && !earlier.equals(schema)) {
      throw new IllegalArgumentException("two schemas have the name " + name);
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
