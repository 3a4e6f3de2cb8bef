package dev.pleach.docdb.mongodb;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.bson.BsonArray;

/** Stores the fields of a JSON object as source text, so that each database uses its own parser. */
record JsonFields(Map<String, String> fields) {
  private static final JsonFactory FACTORY = new JsonFactory();

  static JsonFields parse(String object) {
    Map<String, String> fields = new LinkedHashMap<>();
    forEachChild(object, fields::put);
    return new JsonFields(fields);
  }

  private static void forEachChild(String json, BiConsumer<String, String> action) {
    try (JsonParser parser = FACTORY.createParser(json.toCharArray())) {
      parser.nextToken();
      while (!parser.nextValue().isStructEnd()) {
        String name = parser.currentName();
        int start = (int) parser.currentTokenLocation().getCharOffset();
        parser.skipChildren().finishToken();
        action.accept(name, json.substring(start, (int) parser.currentLocation().getCharOffset()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("The JSON is invalid: " + json, e);
    }
  }

  boolean has(String name) {
    return fields.containsKey(name);
  }

  boolean isTrue(String name) {
    return "true".equals(fields.get(name));
  }

  String json(String name) {
    return Objects.requireNonNull(fields.get(name), () -> "The field " + name + " is missing.");
  }

  String string(String name) {
    return decodeString(json(name));
  }

  /** Returns the source text of each array element, or an empty list if the field is missing. */
  List<String> elements(String name) {
    List<String> elements = new ArrayList<>();
    forEachChild(fields.getOrDefault(name, "[]"), (_, element) -> elements.add(element));
    return elements;
  }

  List<String> strings(String name) {
    return elements(name).stream().map(JsonFields::decodeString).toList();
  }

  private static String decodeString(String json) {
    return BsonArray.parse("[" + json + "]").get(0).asString().getValue();
  }
}
