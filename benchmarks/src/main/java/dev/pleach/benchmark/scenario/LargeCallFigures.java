package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Measures how long reads, and writes to another collection, wait during one large call. The
 * longest wait of a write is for the final commit of the large call. Times are elapsed times.
 */
public final class LargeCallFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("LargeCallFigures", "Measures how long other calls wait during a large call.")
          .positional("DOCUMENTS", "20000", "the number of documents")
          .build(LargeCallFigures::execute);

  private static final long PAUSE_MILLIS = 10;

  private LargeCallFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) {
    int count = arguments.count("DOCUMENTS");
    try (ScratchDirectory scratch = ScratchDirectory.create();
        Device device = Device.overLibp2p(scratch.path().resolve("node"))) {
      Database database = device.pleach().createDatabase();
      Collection large = database.createCollection("large");
      Collection other = database.createCollection("other");
      other.insertOne(Document.of("_id", "one", "n", 0));
      other.updateOne(Filter.all(), Update.inc("n", 1));
      List<Document> documents =
          IntStream.range(0, count)
              .mapToObj(i -> Document.of("_id", "item" + i, "n", i).with("text", "x".repeat(200)))
              .toList();
      Update increment = Update.inc("n", 1);
      measure("insertMany", other, () -> large.insertMany(documents));
      measure("updateMany", other, () -> large.updateMany(Filter.all(), increment));
      measure(
          "transaction",
          other,
          () ->
              database.runInTransaction(
                  tx -> tx.collection("large").updateMany(Filter.all(), increment)));
    }
  }

  private static void measure(String label, Collection other, Runnable call) {
    long startNanos = System.nanoTime();
    CompletableFuture<Void> running = CompletableFuture.runAsync(call, LargeCallFigures::start);
    CompletableFuture<List<Long>> reads = repeat(running, () -> other.findById("one"));
    CompletableFuture<List<Long>> writes =
        repeat(running, () -> other.updateOne(Filter.eq("_id", "one"), Update.inc("n", 1)));
    running.join();
    System.out.printf(
        Locale.ROOT,
        "%s: %.1f s; the longest waits in ms: reads %s, writes %s%n",
        label,
        (System.nanoTime() - startNanos) / 1e9,
        reads.join(),
        writes.join());
  }

  /** Repeats a call until the large call has ended, and returns the three longest times in ms. */
  private static CompletableFuture<List<Long>> repeat(CompletableFuture<?> large, Runnable call) {
    return CompletableFuture.supplyAsync(
        () -> {
          List<Long> millis = new ArrayList<>();
          while (!large.isDone()) {
            long startNanos = System.nanoTime();
            call.run();
            millis.add((System.nanoTime() - startNanos) / 1_000_000);
            LockSupport.parkNanos(PAUSE_MILLIS * 1_000_000);
          }
          return millis.stream().sorted(Comparator.reverseOrder()).limit(3).toList();
        },
        LargeCallFigures::start);
  }

  private static void start(Runnable task) {
    new Thread(task).start();
  }
}
