package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.docdb.FeedEntry;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.text.StandardOutput;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code client doc changes}, which prints the change feed of a collection. */
@Command(
    name = "changes",
    description = {
      "Prints the change feed of a collection: all documents, or the changes after a position.",
      "Each line has a position, a kind (upserted, deleted, erased, evicted or reset), the _id and"
          + " the document."
    })
final class DocChangesCommand extends NodeCommand implements Runnable {
  private static final int ENTRIES_PER_REQUEST = 1_000;
  private static final int AWAIT_MILLIS = 15_000;

  @Parameters(paramLabel = "COLLECTION")
  private String collection = "";

  @Option(
      names = "--position",
      paramLabel = "POSITION",
      description = "Continues after the line with this position.")
  private String position = FeedEntry.START;

  @Option(names = "--limit", paramLabel = "COUNT", description = "The maximum number of lines.")
  private long limit = Long.MAX_VALUE;

  @Option(
      names = "--follow",
      description = "Waits for further changes until the command or the node stops.")
  private boolean follows;

  private long printed;

  @Override
  public void run() {
    if (limit < 1) {
      throw new Failures.BadInputException("--limit must be at least 1, got " + limit);
    }
    long before;
    do {
      before = printed;
      client().stream(
          "doc/changes",
          Json.node(
              "collection",
              collection,
              "position",
              position,
              "limit",
              Math.min(ENTRIES_PER_REQUEST, limit - printed),
              "maxAwaitTimeMS",
              follows ? AWAIT_MILLIS : 0),
          this::print);
    } while (printed < limit && (follows || printed > before));
  }

  private void print(JsonNode entry) {
    StandardOutput.printLine(entry);
    position = entry.path("position").asText();
    printed++;
  }
}
