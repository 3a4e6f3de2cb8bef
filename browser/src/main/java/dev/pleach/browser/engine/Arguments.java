package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collation;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Update;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The arguments of a call from a web page. The field names are those that the functions of the npm
 * package use.
 */
record Arguments(Document fields) {
  private static final long DEFAULT_TIMEOUT_MILLIS = 30_000;

  private static IllegalArgumentException invalidArgument(
      String name, String expected, Optional<Value> actual) {
    return new IllegalArgumentException(
        "'"
            + name
            + "' must be "
            + expected
            + ", got "
            + actual.map(Json::write).orElse("nothing"));
  }

  Optional<Value> get(String name) {
    return Optional.ofNullable(fields.fields().get(name)).filter(value -> value != Value.NULL);
  }

  boolean has(String name) {
    return get(name).isPresent();
  }

  Value value(String name) {
    return get(name).orElseThrow(() -> invalidArgument(name, "a value", Optional.empty()));
  }

  String string(String name) {
    return optionalString(name).orElseThrow(() -> invalidArgument(name, "a string", get(name)));
  }

  Optional<String> optionalString(String name) {
    return get(name).orElse(Value.NULL) instanceof Value.Text text
        ? Optional.of(text.value())
        : Optional.empty();
  }

  boolean isSet(String name) {
    return get(name).equals(Optional.of(Value.of(true)));
  }

  Document document(String name) {
    return toDocument(name, get(name));
  }

  List<Document> documents(String name) {
    return list(name).stream().map(element -> toDocument(name, Optional.of(element))).toList();
  }

  /** Wraps a map without copying, because the JSON parser has already validated its values. */
  private static Document toDocument(String name, Optional<Value> value) {
    if (value.orElse(Value.NULL) instanceof Value.MapValue map) {
      return ApiBridge.mergedDocument(map);
    }
    throw invalidArgument(name, "an object", value);
  }

  /** Returns the {@code update} argument, which is a map of operators or a list of stages. */
  Update update() {
    return fields.list("update").isPresent()
        ? Update.pipeline(documents("update"))
        : Update.parse(document("update"));
  }

  Collation collation() {
    return has("collation") ? Collation.parse(document("collation")) : Collation.SIMPLE;
  }

  Duration timeout() {
    return Duration.ofMillis(optionalLong("timeoutMillis").orElse(DEFAULT_TIMEOUT_MILLIS));
  }

  /**
   * Returns the {@code filter} argument, or a filter that matches all documents if the argument is
   * absent.
   */
  Filter filter() {
    return has("filter") ? Filter.parse(document("filter")) : Filter.all();
  }

  byte[] bytes(String name) {
    return fields.bytes(name).orElseThrow(() -> invalidArgument(name, "bytes", get(name)));
  }

  Attachment attachment(String name) {
    return fields
        .attachment(name)
        .orElseThrow(() -> invalidArgument(name, "an attachment", get(name)));
  }

  List<Value> list(String name) {
    if (get(name).orElse(Value.NULL) instanceof Value.ListValue list) {
      return list.values();
    }
    throw invalidArgument(name, "an array", get(name));
  }

  List<String> strings(String name) {
    return has(name)
        ? list(name).stream()
            .map(
                element -> {
                  if (element instanceof Value.Text text) {
                    return text.value();
                  }
                  throw invalidArgument(name, "an array of strings", Optional.of(element));
                })
            .toList()
        : List.of();
  }

  Optional<Long> optionalLong(String name) {
    Optional<Value> given = get(name);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    if (given.get() instanceof Value.Int integer && integer.isInt64()) {
      return Optional.of(integer.int64());
    }
    throw invalidArgument(name, "an integer", given);
  }
}
