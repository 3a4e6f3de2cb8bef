package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import java.util.Objects;
import picocli.CommandLine;

/** Groups subcommands, and fails with a usage error if no subcommand is given. */
abstract class CommandGroup extends NodeCommand implements Runnable {
  @Override
  public void run() {
    var group = Objects.requireNonNull(spec);
    throw new CommandLine.ParameterException(
        group.commandLine(),
        "'%s' needs one of: %s"
            .formatted(group.qualifiedName(), String.join(", ", group.subcommands().keySet())));
  }

  /** Sends a request to the node, and prints each value of the response as it arrives. */
  void call(String path, Object... namesAndValues) {
    call(path, Json.node(namesAndValues));
  }

  void call(String path, ObjectNode arguments) {
    client().call(path, arguments);
  }
}
