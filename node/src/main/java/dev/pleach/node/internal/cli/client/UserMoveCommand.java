package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.text.StandardOutput;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code client user move}, which prints its progress on standard error. */
@Command(
    name = "move",
    description = {
      "Moves all databases of a user to another host, while the user's devices write.",
      "This node deletes a database only after the new host has confirmed everything. After a"
          + " failure or an interruption, repeat the command."
    })
final class UserMoveCommand extends NodeCommand implements Runnable {
  @Parameters(index = "0", paramLabel = "USER")
  private String user = "";

  @Parameters(
      index = "1",
      paramLabel = "ADDRESS",
      description = "The multiaddr or URL of the new host, which the devices must reach too.")
  private String address = "";

  @Parameters(
      index = "2",
      paramLabel = "TOKEN",
      description = "The output of 'pleach host-token USER' with the secret of the new host.")
  private String token = "";

  @Override
  public void run() {
    client().stream(
        "user/move",
        Json.node("user", user, "address", address, "hostToken", token),
        UserMoveCommand::print);
  }

  private static void print(JsonNode value) {
    if (!value.has("step")) {
      StandardOutput.printLine(value);
      UserCommands.warnAboutKeptDatabases(value);
      return;
    }
    System.err.println(
        value.path("database").asText()
            + ": "
            + value.path("step").asText()
            + ", "
            + value.path("documents").asLong()
            + " documents and "
            + value.path("attachments").asLong()
            + " attachments confirmed");
    value
        .path("localSettings")
        .forEach(one -> System.err.println("repeat this setting on the new host: " + one.asText()));
  }
}
