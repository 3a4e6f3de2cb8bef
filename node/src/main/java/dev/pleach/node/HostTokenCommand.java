package dev.pleach.node;

import dev.pleach.node.internal.runtime.HostTokens;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes the token of one user of a node that hosts. */
@Command(
    name = "host-token",
    description = {
      "Prints the token with which a user's devices have a node host their databases.",
      "It needs no node: the token follows from the name and the node's secret."
    })
final class HostTokenCommand implements Runnable {
  @Parameters(paramLabel = "USER", description = "Any name; the node counts its limits by it.")
  private String user = "";

  @Option(
      names = "--host-for",
      paramLabel = "SECRET",
      required = true,
      defaultValue = "${env:PLEACH_HOST_FOR}",
      description = "The secret that the node is started with; or set PLEACH_HOST_FOR.")
  private String secret = "";

  @Override
  public void run() {
    System.out.println(new HostTokens(List.of(secret)).issue(user));
  }
}
