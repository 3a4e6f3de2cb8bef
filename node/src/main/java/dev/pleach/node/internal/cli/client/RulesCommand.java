package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code client collection rules}, which prints or replaces the rules of a collection.
 */
@Command(
    name = "rules",
    description = {
      "Replaces the rules that restrict writes in a collection. Without RULES, prints the current rules.",
      "Setting rules requires the admin role in a private database."
    })
final class RulesCommand extends NodeCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "COLLECTION")
  private String collection = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "RULES",
      description = "A JSON object with creatorOnly, insertOnly and fields; {} removes the rules.")
  private @Nullable String rules;

  @Override
  public void run() {
    ObjectNode arguments = Json.node("collection", collection);
    if (rules != null) {
      arguments.set("rules", Json.parse("the rules", rules));
    }
    client().call("collection/rules", arguments);
  }
}
