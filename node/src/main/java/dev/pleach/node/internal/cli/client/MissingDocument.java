package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;

/** Reports a missing document, with a hint about another document that the user may have meant. */
final class MissingDocument {
  private MissingDocument() {}

  /**
   * Prints any hint, and returns the exception for a command that requires the missing document.
   */
  static Failures.BadInputException of(NodeClient node, String collection, JsonNode id) {
    hintAtSimilarIds(node, collection, id);
    return new Failures.BadInputException(
        "there is no document " + id + " in '" + collection + "'");
  }

  /**
   * Prints a hint if a document has the same _id with another type. For example, 7 and "7" are
   * different ids.
   */
  static void hintAtSimilarIds(NodeClient node, String collection, JsonNode id) {
    for (JsonNode similarId : JsonArguments.similarIds(id)) {
      ObjectNode query = Json.node("collection", collection, "filter", Json.node("_id", similarId));
      try {
        node.stream("doc/find", query, found -> printHint(id, similarId));
      } catch (Failures.BadInputException e) {
        return; // a node of an earlier release does not support this type of _id
      }
    }
  }

  private static void printHint(JsonNode id, JsonNode similarId) {
    System.err.println(
        ("pleach: no document has the _id %s, but there is a document %s; to select that"
                + " document, pass %s")
            .formatted(id, similarId, similarId.isNumber() ? similarId : "'" + similarId + "'"));
  }
}
