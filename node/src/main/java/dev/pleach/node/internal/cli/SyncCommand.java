package dev.pleach.node.internal.cli;

import dev.pleach.docdb.Pleach;
import dev.pleach.inspector.internal.http.NamedDatabases;
import dev.pleach.inspector.internal.http.SyncApi;
import dev.pleach.node.internal.text.SyncStateFormatter;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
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

  @Option(
      names = "--database",
      paramLabel = "DATABASE",
      description =
          "Waits only for the database with this name or address. Default: all databases.")
  private @Nullable String database;

  @Override
  public Integer call() {
    Duration timeout = SyncApi.timeout(seconds);
    runOnce(
        node -> SyncStateFormatter.printResult(SyncApi.toJson(node, sync(node.pleach(), timeout))));
    return 0;
  }

  private SyncResult sync(Pleach pleach, Duration timeout) {
    return database == null
        ? pleach.sync(timeout)
        : NamedDatabases.find(pleach, database).sync(timeout);
  }
}
