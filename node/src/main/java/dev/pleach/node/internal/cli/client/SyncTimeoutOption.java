package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Provides the {@code --sync-timeout} option of the commands that end a right. */
final class SyncTimeoutOption {
  @Option(
      names = "--sync-timeout",
      paramLabel = "SECONDS",
      description =
          "The time limit of the sync before a right ends; 0 skips the sync. Default: 12.")
  private @Nullable Integer seconds;

  /** Adds the option to the arguments of a request, if the option was given. */
  ObjectNode addTo(ObjectNode arguments) {
    return seconds == null ? arguments : arguments.put("syncTimeout", seconds);
  }
}
