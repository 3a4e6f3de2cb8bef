package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UnsentChanges;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Measures the time to erase a tenth of a collection in RocksDB, and the time to drop a collection.
 * The program also prints the size of the store before and after each step, relative to a store
 * that never contained the documents. Each size is measured after compaction.
 */
public final class ErasureFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("ErasureFigures", "Measures erasing, purging and evicting documents.")
          .positional("DOCUMENTS", "100000", "the number of documents")
          .build(ErasureFigures::execute);

  private static final int BATCH_SIZE = 5_000;

  private ErasureFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) {
    int documents = arguments.count("DOCUMENTS", 10);
    try (ScratchDirectory scratch = ScratchDirectory.create();
        Device device = Device.offline(scratch.path())) {
      Database database = device.pleach().createDatabase();
      Collection people = database.createCollection("people");
      fill(people, documents, i -> i % 10 != 0);
      long baselineBytes = printCompactedSize(device, "without the tenth");

      fill(database.createCollection("dropped"), documents / 10, i -> true);
      timed(
          "dropping a collection of a tenth",
          () -> database.evictCollection("dropped", UnsentChanges.DISCARD));
      printRatio(printCompactedSize(device, "after dropping"), baselineBytes);

      timed("inserting the tenth", () -> fill(people, documents, i -> i % 10 == 0));
      printRatio(printCompactedSize(device, "with the tenth"), baselineBytes);
      timed("erasing it by a filter", () -> people.erase(Filter.eq("group", 0)));
      timed("compacting", device.pleach()::compact);
      printRatio(printCompactedSize(device, "after erasing"), baselineBytes);

      timed("erasing one by its _id", () -> people.eraseById("person1"));
      timed("purging the history of a tenth", () -> people.purgeHistory(Filter.eq("group", 2)));
      printRatio(printCompactedSize(device, "after purging"), baselineBytes);
    }
  }

  /** Writes documents of about 270 bytes that compress as poorly as real data. */
  private static void fill(Collection collection, int documents, IntPredicate isIncluded) {
    for (int from = 0; from < documents; from += BATCH_SIZE) {
      collection.insertMany(
          IntStream.range(from, Math.min(documents, from + BATCH_SIZE))
              .filter(isIncluded)
              .mapToObj(ErasureFigures::person)
              .toList());
    }
  }

  private static Document person(int number) {
    byte[] note = new byte[100];
    new Random(number).nextBytes(note);
    return Document.of("_id", "person" + number)
        .with("group", number % 10)
        .with("name", "Name " + number)
        .with("note", HexFormat.of().formatHex(note));
  }

  private static void timed(String label, Runnable work) {
    long startNanos = CpuClock.processNow();
    work.run();
    double seconds = (CpuClock.processNow() - startNanos) / 1e9;
    System.out.printf(Locale.ROOT, "%s: %.2f s of processor time%n", label, seconds);
  }

  private static long printCompactedSize(Device device, String when) {
    device.pleach().compact();
    long bytes = device.pleach().usage().store().orElseThrow();
    System.out.printf(Locale.ROOT, "store %s: %.1f MB%n", when, bytes / 1e6);
    return bytes;
  }

  private static void printRatio(long bytes, long baselineBytes) {
    System.out.printf(
        Locale.ROOT,
        "  %.3f times the size of a store that never contained the documents%n",
        1.0 * bytes / baselineBytes);
  }
}
