package dev.pleach.node.internal.cli.client;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Gives {@code pleach client} and its subcommands access to the node. */
abstract class NodeCommand {
  @Spec @Nullable CommandSpec spec;

  /** Returns the client for the node that the options of {@code pleach client} specify. */
  NodeClient client() {
    for (CommandSpec at = spec; at != null; at = at.parent()) {
      CommandSpec client = at.mixins().get("client");
      if (client != null) {
        return (NodeClient) client.userObject();
      }
    }
    throw new IllegalStateException("picocli has not initialized the command");
  }
}
