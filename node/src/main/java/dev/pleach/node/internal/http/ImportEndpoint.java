package dev.pleach.node.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Document;
import dev.pleach.files.Existing;
import dev.pleach.files.ImportResult;
import dev.pleach.files.ImportTarget;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Implements the endpoint {@code doc/import}, which imports one batch of the documents of a file.
 */
final class ImportEndpoint {
  private static final List<String> CHOICES = List.of("refuse", "skip", "replace");

  private ImportEndpoint() {}

  /**
   * Imports the documents. Returns the counts, and the {@code index} and {@code why} of each
   * rejected document.
   *
   * @param existing the action for a document whose {@code _id} already exists with different
   *     fields
   */
  static ObjectNode importBatch(ImportTarget target, String existing, JsonNode given) {
    if (!CHOICES.contains(existing)) {
      throw new Failures.BadInputException(
          "'existing' must be one of " + String.join(", ", CHOICES) + ", got '" + existing + "'");
    }
    ArrayNode refused = Json.MAPPER.createArrayNode();
    List<Document> documents = new ArrayList<>();
    List<Integer> indexes = new ArrayList<>();
    for (int i = 0; i < given.size(); i++) {
      try {
        documents.add(Document.parse(given.get(i).toString()));
        indexes.add(i);
      } catch (IllegalArgumentException e) {
        refused.add(Json.node("index", i, "why", String.valueOf(e.getMessage())));
      }
    }
    ImportResult result =
        target.take(documents, Existing.valueOf(existing.toUpperCase(Locale.ROOT)));
    for (ImportResult.Refusal one : result.refused()) {
      refused.add(Json.node("index", indexes.get((int) one.line()), "why", one.why()));
    }
    ObjectNode answer =
        Json.node(
            "inserted", result.inserted(),
            "unchanged", result.unchanged(),
            "replaced", result.replaced(),
            "skipped", result.skipped());
    answer.set("refused", refused);
    return answer;
  }
}
