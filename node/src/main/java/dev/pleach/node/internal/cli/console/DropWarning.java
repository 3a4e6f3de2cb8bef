package dev.pleach.node.internal.cli.console;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Failures;
import java.util.function.Predicate;

/** Describes what dropping a collection deletes, and asks before unsent changes are discarded. */
public final class DropWarning {
  private DropWarning() {}

  /**
   * Returns normally if the user agrees to lose the unsent changes of a collection.
   *
   * @param prompt asks the user a question, and returns true if the answer is yes
   * @throws Failures.FailedException if the user does not confirm
   */
  public static void confirm(String collection, Predicate<String> prompt) {
    String question =
        "Changes of '%s' that only this node has are lost permanently. Drop the collection?"
            .formatted(collection);
    if (!prompt.test(question)) {
      throw new Failures.FailedException("nothing was dropped");
    }
  }

  /** Returns a message that describes what was deleted. */
  public static String describeResult(JsonNode dropped) {
    if (dropped.path("pending").asBoolean()) {
      return "nothing is deleted yet, because changes may exist only on this node: "
          + documents(dropped)
          + " will be deleted when a peer or a storage accepts the collection, or now with --discard-unsent";
    }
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
    return count
        + (count == 1 ? " document" : " documents")
        + " (including any that were deleted earlier)";
  }
}
