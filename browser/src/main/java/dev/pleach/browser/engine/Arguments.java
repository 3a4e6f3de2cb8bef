package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Json;
import java.util.List;
import java.util.Optional;

/**
 * The arguments of a call from a web page. The field names are those that the functions of the npm
 * package use.
 */
record Arguments(Document fields) {
  private static IllegalArgumentException missing(String name, String what, Optional<Value> got) {
    return new IllegalArgumentException(
        "'" + name + "' must be " + what + ", got " + got.map(Json::write).orElse("nothing"));
  }

  Optional<Value> get(String name) {
    return Optional.ofNullable(fields.fields().get(name)).filter(value -> value != Value.NULL);
  }

  boolean has(String name) {
    return get(name).isPresent();
  }

  Value value(String name) {
    return get(name).orElseThrow(() -> missing(name, "a value", Optional.empty()));
  }

  String text(String name) {
    return optionalText(name).orElseThrow(() -> missing(name, "a string", get(name)));
  }

  Optional<String> optionalText(String name) {
    return get(name).orElse(Value.NULL) instanceof Value.Text text
        ? Optional.of(text.value())
        : Optional.empty();
  }

  boolean isSet(String name) {
    return get(name).equals(Optional.of(Value.of(true)));
  }

  Document document(String name) {
    if (get(name).orElse(Value.NULL) instanceof Value.MapValue map) {
      return Document.of(map.entries());
    }
    throw missing(name, "an object", get(name));
  }

  List<Document> documents(String name) {
    return list(name).stream()
        .map(one -> new Arguments(Document.of(name, one)).document(name))
        .toList();
  }

  /**
   * Returns the {@code filter} argument, or a filter that matches all documents if the argument is
   * absent.
   */
  Filter filter() {
    return has("filter") ? Filter.parse(document("filter")) : Filter.all();
  }

  byte[] bytes(String name) {
    return fields.bytes(name).orElseThrow(() -> missing(name, "bytes", get(name)));
  }

  Attachment attachment(String name) {
    return fields.attachment(name).orElseThrow(() -> missing(name, "an attachment", get(name)));
  }

  List<Value> list(String name) {
    if (get(name).orElse(Value.NULL) instanceof Value.ListValue list) {
      return list.values();
    }
    throw missing(name, "an array", get(name));
  }

  List<String> texts(String name) {
    return has(name)
        ? list(name).stream()
            .map(
                one -> {
                  if (one instanceof Value.Text text) {
                    return text.value();
                  }
                  throw missing(name, "an array of strings", Optional.of(one));
                })
            .toList()
        : List.of();
  }

  Optional<Long> wholeNumber(String name) {
    Optional<Value> given = get(name);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    if (given.get() instanceof Value.Int whole && whole.isInt64()) {
      return Optional.of(whole.int64());
    }
    throw missing(name, "an integer", given);
  }
}
