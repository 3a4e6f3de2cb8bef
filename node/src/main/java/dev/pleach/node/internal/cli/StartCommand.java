package dev.pleach.node.internal.cli;

import picocli.CommandLine.Command;

/**
 * Implements {@code pleach start}, which runs a node until the process receives a termination
 * signal.
 */
@Command(
    name = "start",
    description = {
      "Runs a node until it gets SIGTERM or SIGINT.",
      "The first line of standard output is {\"peerId\", \"listen\": [...],"
          + " \"http\"}. With --server, the line also contains \"server\"."
    })
public final class StartCommand extends AbstractStartCommand {}
