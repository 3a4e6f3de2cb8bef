package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts Java values to the results of engine calls. */
final class CallResults {
  private CallResults() {}

  static Value ofDocuments(Stream<Document> documents) {
    return Value.of(documents.<Value>map(Document::toValue).toList());
  }

  static Value ofStrings(Stream<String> texts) {
    return Value.of(texts.<Value>map(Value::of).toList());
  }

  static Value nameOf(Enum<?> constant) {
    return Value.of(constant.name().toLowerCase(Locale.ROOT));
  }

  static Value orNull(Optional<Document> document) {
    return document.<Value>map(Document::toValue).orElse(Value.NULL);
  }

  static Value stringOrNull(Optional<String> text) {
    return text.<Value>map(Value::of).orElse(Value.NULL);
  }
}
