package dev.pleach.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.node.internal.text.Failures;
import java.util.function.Predicate;

/** Says what dropping a collection takes, and asks if that may be the only copy. */
final class DropWarning {
  private DropWarning() {}

  /**
   * Returns if the collection may be dropped.
   *
   * @param status what the node says of it
   * @param person says whether the answer to a question is yes
   * @throws Failures.FailedException if the answer is not yes
   */
  static void confirm(JsonNode status, Predicate<String> person) {
    if (isAtRisk(status)) {
      String question =
          "This deletes %s of '%s' from this node. No peer or storage is known to have all of it:%nchanges that only this node has are lost for ever. Drop it?"
              .formatted(documents(status), status.path("name").asText());
      if (!person.test(question)) {
        throw new Failures.FailedException("nothing was dropped");
      }
    }
  }

  /** Returns the words for what has gone. */
  static String told(JsonNode dropped) {
    String gone = "deleted " + documents(dropped) + " from this node";
    if (isAtRisk(dropped)) {
      return gone + "; no peer or storage was known to have all of it";
    }
    JsonNode copies = dropped.path("copies");
    return copies.isEmpty() ? gone : gone + "; " + copies.path(0).asText() + " has all of it";
  }

  private static boolean isAtRisk(JsonNode status) {
    return status.path("documents").asLong() > 0 && status.path("copies").isEmpty();
  }

  private static String documents(JsonNode status) {
    long count = status.path("documents").asLong();
    return count + (count == 1 ? " document" : " documents");
  }
}
