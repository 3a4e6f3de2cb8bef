package dev.pleach.node.internal.cli.console;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.node.internal.text.Failures;
import java.util.function.Predicate;

/**
 * Describes what dropping a collection deletes, and asks for confirmation if this node may have the
 * only copy.
 */
public final class DropWarning {
  private DropWarning() {}

  /**
   * Returns normally if the collection may be dropped.
   *
   * @param status the status of the collection, as reported by the node
   * @param prompt asks the user a question, and returns true if the answer is yes
   * @throws Failures.FailedException if the user does not confirm
   */
  public static void confirm(JsonNode status, Predicate<String> prompt) {
    if (isAtRisk(status)) {
      String question =
          ("This deletes %s of '%s' from this node. No peer or storage is known to have a"
                  + " complete copy:%nchanges that only this node has are lost permanently. Drop"
                  + " the collection?")
              .formatted(documents(status), status.path("name").asText());
      if (!prompt.test(question)) {
        throw new Failures.FailedException("nothing was dropped");
      }
    }
  }

  /** Returns a message that describes what was deleted. */
  public static String describeResult(JsonNode dropped) {
    String summary = "deleted " + documents(dropped) + " from this node";
    if (isAtRisk(dropped)) {
      return summary + "; no peer or storage was known to have a complete copy";
    }
    JsonNode copies = dropped.path("copies");
    return copies.isEmpty()
        ? summary
        : summary + "; " + copies.path(0).asText() + " has a complete copy";
  }

  private static boolean isAtRisk(JsonNode status) {
    return status.path("documents").asLong() > 0 && status.path("copies").isEmpty();
  }

  private static String documents(JsonNode status) {
    long count = status.path("documents").asLong();
    return count + (count == 1 ? " document" : " documents");
  }
}
