package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import java.util.stream.IntStream;

/**
 * Measures how long new nodes take to fetch a collection of small documents over libp2p on loopback
 * into RocksDB. For comparison, the program prints how long the first node took to write the
 * documents.
 */
public final class FirstSyncFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("FirstSyncFigures", "Measures how long a new node takes to fetch a collection.")
          .positional("DOCUMENTS", "5571", "the number of documents")
          .positional("NODES", "5", "the number of nodes that fetch, one after another")
          .build(FirstSyncFigures::execute);

  private FirstSyncFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws InterruptedException {
    int documents = arguments.count("DOCUMENTS");
    int nodes = arguments.count("NODES");
    try (ScratchDirectory scratch = ScratchDirectory.create();
        Device first = Device.overLibp2p(scratch.path().resolve("first"))) {
      Database database = first.pleach().createDatabase();
      Collection todos = database.createCollection("todos");
      long startNanos = System.nanoTime();
      todos.insertMany(IntStream.range(0, documents).mapToObj(FirstSyncFigures::todo).toList());
      System.out.printf("%d documents, written in %.2f s%n", documents, secondsSince(startNanos));
      for (int i = 1; i <= nodes; i++) {
        try (Device next = Device.overLibp2p(scratch.path().resolve("next" + i))) {
          System.out.printf("fetched in %.2f s%n", fetch(next, database.invite(), documents));
        }
      }
    }
  }

  private static Document todo(int number) {
    return Document.of("_id", "todo" + number).with("title", "number " + number);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static double fetch(Device to, Invite invite, int documents) throws InterruptedException {
    long startNanos = System.nanoTime();
    Collection todos = to.pleach().join(invite).awaitCollection("todos", Device.TIMEOUT);
    Device.await(20, () -> todos.countDocuments(Filter.all()) == documents);
    return secondsSince(startNanos);
  }
}
