package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.RequestFields;
import java.time.Duration;

/**
 * The arguments of a call from a web page. The field names are those that the functions of the npm
 * package use.
 */
final class Arguments extends RequestFields {
  private static final long DEFAULT_TIMEOUT_MILLIS = 30_000;

  private final Document fields;

  Arguments(Document fields) {
    this.fields = fields;
  }

  Document fields() {
    return fields;
  }

  /**
   * Translates three options, whose names must stay because tabs of different versions share an
   * engine.
   */
  @Override
  protected Value read(String name) {
    Value given = fields.fields().get(name);
    if (given != null) {
      return given;
    }
    return switch (name) {
      case "text" -> read("isText");
      case "ordered" -> Value.of(!isSet("unordered"));
      case "returnDocument" -> Value.of(isSet("before") ? "before" : "after");
      default -> Value.NULL;
    };
  }

  Duration timeout() {
    return Duration.ofMillis(optionalLong("timeoutMillis").orElse(DEFAULT_TIMEOUT_MILLIS));
  }

  byte[] bytes(String name) {
    return fields.bytes(name).orElseThrow(() -> invalidField(name, "bytes", get(name)));
  }

  Attachment attachment(String name) {
    return fields
        .attachment(name)
        .orElseThrow(() -> invalidField(name, "an attachment", get(name)));
  }
}
