package dev.pleach.node;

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
    noteTwin(node, collection, id);
    return new Failures.BadInputException(
        "there is no document " + id + " in '" + collection + "'");
  }

  /**
   * Prints a hint if a document has the same _id with another type. For example, 7 and "7" are
   * different ids.
   */
  static void noteTwin(NodeClient node, String collection, JsonNode id) {
    for (JsonNode twin : GivenJson.twins(id)) {
      ObjectNode byTwin = Json.node("collection", collection, "filter", Json.node("_id", twin));
      try {
        node.stream("doc/find", byTwin, found -> sayTwin(id, twin));
      } catch (Failures.BadInputException e) {
        return; // a node of an earlier release does not support this type of _id
      }
    }
  }

  private static void sayTwin(JsonNode id, JsonNode twin) {
    System.err.println(
        ("pleach: no document has the _id %s, but there is a document %s; to select that"
                + " document, pass %s")
            .formatted(id, twin, twin.isNumber() ? twin : "'" + twin + "'"));
  }
}
