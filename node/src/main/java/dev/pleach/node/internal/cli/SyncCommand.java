package dev.pleach.node.internal.cli;

import dev.pleach.node.internal.http.SyncApi;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code pleach sync}, which runs a node for one sync. */
@Command(
    name = "sync",
    description = {
      "Starts a node, syncs once, prints what is still missing, and exits.",
      "Fails if the sync is incomplete. For a running node, use 'pleach client sync'."
    })
public final class SyncCommand extends AbstractStartCommand {
  @Option(names = "--timeout", paramLabel = "SECONDS", description = SyncApi.TIMEOUT_HELP)
  private int seconds = SyncApi.DEFAULT_SECONDS;

  @Override
  public Integer call() {
    Duration timeout = SyncApi.timeout(seconds);
    runOnce(node -> SyncApi.print(SyncApi.sync(node, timeout)));
    return 0;
  }
}
