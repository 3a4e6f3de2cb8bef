package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Update;
import dev.pleach.port.Store;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures bulk operations on many documents in RocksDB or SQLite, and the disk space that the
 * documents use. Times are the processor time of the whole process from a cold start, including the
 * JIT compilers and the store's own threads.
 *
 * <pre>
 * java -cp benchmarks/target/benchmarks.jar dev.pleach.benchmark.scenario.BulkFigures [DOCUMENTS [sqlite]]
 * </pre>
 */
public final class BulkFigures {
  private static final int BATCH_SIZE = 1_000;
  private static final int WORDS = 5_000;

  private BulkFigures() {}

  /**
   * Runs the measurement. The optional arguments are the number of documents (default 50,000) and
   * the store.
   */
  public static void main(String[] arguments) throws InterruptedException {
    int count = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 50_000;
    List<String> words = words();
    Function<Path, Store> stores =
        List.of(arguments).contains("sqlite") ? Device::sqlite : Device::rocksDb;
    try (ScratchDirectory scratch = ScratchDirectory.create();
        Device device = Device.overLibp2p(scratch.path().resolve("first"), stores)) {
      Database database = device.pleach().createDatabase();
      Collection people = database.createCollection("people");
      long json = 0;
      long nanos = 0;
      for (int from = 0; from < count; from += BATCH_SIZE) {
        List<Document> batch =
            IntStream.range(from, Math.min(count, from + BATCH_SIZE))
                .mapToObj(number -> person(number, words))
                .toList();
        json += batch.stream().mapToInt(one -> Json.write(one.toValue()).length()).sum();
        nanos += timed(() -> people.insertMany(batch));
      }
      print(count + " documents of " + json / count + " bytes are inserted", nanos);
      device.pleach().compact();
      long bytes = device.pleach().usage().store().orElseThrow();
      System.out.printf(
          Locale.ROOT, "store: %.1f MB, %.2f times the JSON%n", bytes / 1e6, 1.0 * bytes / json);
      print("an index is built", timed(() -> people.createIndex(Index.ascending("city"))));
      try (Device empty = Device.overLibp2p(scratch.path().resolve("second"), stores)) {
        long startNanos = CpuClock.processNow();
        Collection copy =
            empty.pleach().join(database.invite()).awaitCollection("people", Device.TIMEOUT);
        Device.await(100, () -> isInSync(empty, device));
        print(
            "an empty peer fetches all documents, both sides", CpuClock.processNow() - startNanos);
        Device.await(100, () -> copy.countDocuments() == count);
      }
      print(
          "all documents are updated",
          timed(() -> people.updateMany(Filter.all(), Update.inc("age", 1))));
    }
  }

  private static boolean isInSync(Device one, Device other) {
    return documents(one) == documents(other);
  }

  private static long documents(Device device) {
    return device.pleach().replica().status().toCompletableFuture().join().documents();
  }

  private static List<String> words() {
    Random random = new Random(1);
    return IntStream.range(0, WORDS)
        .mapToObj(
            any ->
                random
                    .ints(2 + random.nextInt(8), 'a', 'z' + 1)
                    .mapToObj(Character::toString)
                    .collect(Collectors.joining()))
        .toList();
  }

  /**
   * Returns a document of about 270 bytes of JSON. Its word frequencies are as skewed as in a
   * natural language.
   */
  private static Document person(int number, List<String> words) {
    Random random = new Random(number * 0x9e3779b97f4a7c15L);
    List<String> chosenWords =
        random.doubles(20).mapToObj(u -> words.get((int) Math.pow(WORDS, u) - 1)).toList();
    return Document.of("_id", "person" + number)
        .with("name", chosenWords.get(0) + " " + chosenWords.get(1))
        .with("email", chosenWords.get(0) + number + "@example.org")
        .with("age", 18 + random.nextInt(70))
        .with("city", words.get(random.nextInt(500)))
        .with("active", random.nextBoolean())
        .with("tags", Value.of(List.of(Value.of(chosenWords.get(2)), Value.of(chosenWords.get(3)))))
        .with("note", String.join(" ", chosenWords.subList(4, chosenWords.size())));
  }

  private static long timed(Runnable work) {
    long startNanos = CpuClock.processNow();
    work.run();
    return CpuClock.processNow() - startNanos;
  }

  private static void print(String label, long nanos) {
    System.out.printf(Locale.ROOT, "%s: %.1f s%n", label, nanos / 1e9);
  }
}
