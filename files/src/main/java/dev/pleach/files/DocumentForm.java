package dev.pleach.files;

import java.util.Locale;
import java.util.Optional;

/** The forms in which documents stand in files. */
public enum DocumentForm {
  /** A document on each line. */
  JSONL,
  /** One array of documents. */
  JSON,
  /** A table with a header. */
  CSV;

  /** Returns the form that the name of a file tells. */
  public static Optional<DocumentForm> of(String name) {
    String end = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    return switch (end) {
      case "csv", "tsv", "tab" -> Optional.of(CSV);
      case "jsonl", "ndjson" -> Optional.of(JSONL);
      case "json" -> Optional.of(JSON);
      default -> Optional.empty();
    };
  }
}
