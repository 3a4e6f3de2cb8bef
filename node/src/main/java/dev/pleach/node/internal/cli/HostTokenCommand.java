package dev.pleach.node.internal.cli;

import dev.pleach.node.internal.runtime.HostTokens;
import dev.pleach.node.internal.text.StandardOutput;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code pleach host-token}, which creates the token for one user of a hosting node. */
@Command(
    name = "host-token",
    description = {
      "Prints the token with which a user's devices ask a node to host their databases.",
      "No running node is needed: the token is derived from the user name and the"
          + " node's secret."
    })
public final class HostTokenCommand implements Runnable {
  @Parameters(
      paramLabel = "USER",
      description = "Any user name. The node applies its limits per user name.")
  private String user = "";

  @Option(
      names = "--host-for",
      paramLabel = "SECRET",
      required = true,
      defaultValue = "${env:PLEACH_HOST_FOR}",
      description = "The secret that the node is started with. Default: PLEACH_HOST_FOR.")
  private String secret = "";

  @Override
  public void run() {
    StandardOutput.stream().println(new HostTokens(List.of(secret)).issue(user));
  }
}
