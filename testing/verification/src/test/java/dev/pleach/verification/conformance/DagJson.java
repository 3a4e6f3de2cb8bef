package dev.pleach.verification.conformance;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts the JSON of the vectors and of the second reader to values. Links are not supported. */
final class DagJson {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private DagJson() {}

  static JsonNode parse(String json) {
    try {
      return MAPPER.readTree(json);
    } catch (JsonProcessingException e) {
      throw new AssertionError("the text is not JSON: " + json, e);
    }
  }

  /** Returns the value of a node. A missing node is an empty map. */
  static Value toValue(JsonNode node) {
    return switch (node.getNodeType()) {
      case NULL -> Value.NULL;
      case BOOLEAN -> Value.of(node.booleanValue());
      case STRING -> Value.of(node.textValue());
      case NUMBER -> node.isIntegralNumber() ? Value.of(node.asLong()) : Value.of(node.asDouble());
      case ARRAY -> toList(node);
      default -> toMapOrBytes(node);
    };
  }

  private static Value toList(JsonNode node) {
    List<Value> items = new ArrayList<>();
    node.forEach(item -> items.add(toValue(item)));
    return Value.of(items);
  }

  private static Value toMapOrBytes(JsonNode node) {
    if (node.has("/")) {
      return Value.of(Base64.getDecoder().decode(node.required("/").required("bytes").asText()));
    }
    Map<String, Value> entries = new HashMap<>();
    node.fieldNames().forEachRemaining(key -> entries.put(key, toValue(node.required(key))));
    return Value.of(entries);
  }
}
