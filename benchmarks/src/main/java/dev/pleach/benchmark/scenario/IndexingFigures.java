package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Index;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;

/**
 * Measures the latency of a durable insert into a small collection, both on an idle node and while
 * an index is built for another collection.
 */
public final class IndexingFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("IndexingFigures", "Measures inserts while another collection is indexed.")
          .positional("DOCUMENTS", "100000", "the number of documents")
          .build(IndexingFigures::execute);

  private static final int BATCH = 1_000;
  private static final int WARM_UP = 2_000;
  private static final int IDLE_INSERTS = 1_000;

  private IndexingFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws Exception {
    int documents = arguments.count("DOCUMENTS");
    try (ScratchDirectory directory = ScratchDirectory.create();
        Device device = Device.offline(directory.path())) {
      Database database = device.pleach().createDatabase();
      Collection large = database.createCollection("large");
      for (int i = 0; i < documents; i += BATCH) {
        large.insertMany(batch(i, Math.min(documents, i + BATCH)));
      }
      Collection small = database.createCollection("small");
      medianInsertMillis(small, "warm", count -> count < Math.min(WARM_UP, documents));
      double idle =
          medianInsertMillis(small, "idle", count -> count < Math.min(IDLE_INSERTS, documents));
      CompletableFuture<?> index =
          large.createIndexAsync(Index.ascending("city")).toCompletableFuture();
      double busy = medianInsertMillis(small, "busy", count -> count == 0 || !index.isDone());
      index.join();
      System.out.printf(
          "an insert takes %.2f ms, and %.2f ms while %d documents are indexed: %.1f times%n",
          idle, busy, documents, busy / idle);
    }
  }

  private static List<Document> batch(int from, int to) {
    List<Document> batch = new ArrayList<>();
    for (int i = from; i < to; i++) {
      batch.add(Document.of("_id", i).with("city", "city-" + i / 20).with("title", "water it"));
    }
    return batch;
  }

  /** Inserts documents while the predicate is true, and returns the median time in milliseconds. */
  private static double medianInsertMillis(
      Collection collection, String name, IntPredicate shouldContinue) {
    List<Double> millis = new ArrayList<>();
    while (shouldContinue.test(millis.size())) {
      long startNanos = System.nanoTime();
      collection.insertOne(Document.of("_id", name + millis.size()));
      millis.add((System.nanoTime() - startNanos) / 1e6);
    }
    return new Samples("ms", millis).median();
  }
}
