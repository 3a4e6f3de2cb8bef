package dev.pleach.files;

import java.util.Locale;
import java.util.Optional;

/** The file formats for importing and exporting documents. */
public enum DocumentForm {
  /** JSON lines: one document per line. */
  JSONL,
  /** One JSON array of documents. */
  JSON,
  /** A CSV table with a header row. */
  CSV;

  /**
   * Returns the format that the extension of a file name indicates, or empty if the extension is
   * unknown.
   */
  public static Optional<DocumentForm> of(String name) {
    String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    return switch (extension) {
      case "csv", "tsv", "tab" -> Optional.of(CSV);
      case "jsonl", "ndjson" -> Optional.of(JSONL);
      case "json" -> Optional.of(JSON);
      default -> Optional.empty();
    };
  }
}
