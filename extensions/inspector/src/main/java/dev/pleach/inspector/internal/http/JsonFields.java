package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.RequestFields;
import java.util.ArrayList;
import java.util.List;

/** The fields of a validated HTTP request. A field is parsed on demand. */
final class JsonFields extends RequestFields {
  private final JsonNode request;

  JsonFields(JsonNode request) {
    this.request = request;
  }

  @Override
  protected Value read(String name) {
    JsonNode field = request.path(name);
    if (!has(name)) {
      return Value.NULL;
    }
    if (name.equals("sort")) {
      return Value.of(field.toString());
    }
    if (!field.isArray()) {
      return Json.parse(field.toString());
    }
    // The array does not count towards the nesting limit of its elements.
    List<Value> elements = new ArrayList<>();
    field.forEach(element -> elements.add(Json.parse(element.toString())));
    return Value.of(elements);
  }

  @Override
  public boolean has(String name) {
    return request.hasNonNull(name);
  }
}
