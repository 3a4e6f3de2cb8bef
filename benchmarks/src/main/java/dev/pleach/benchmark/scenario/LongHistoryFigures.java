package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.AsyncBatchRunner;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures a new peer joining a node with a long history: how long the first sync takes, and how
 * long the node's own writes wait in the meantime. Both nodes use RocksDB and libp2p on loopback.
 *
 * <pre>
 * java -cp benchmarks/target/benchmarks.jar dev.pleach.benchmark.scenario.LongHistoryFigures [DOCUMENTSxEDITS...]
 * </pre>
 */
public final class LongHistoryFigures {
  private static final int IN_FLIGHT = 64;

  /** The time to wait until the history is packed. Packing starts 10 s after an edit. */
  private static final int UNTIL_PACKED_MILLIS = 20_000;

  private LongHistoryFigures() {}

  /**
   * Runs the measurement. Each argument describes a history; 200x100 means 200 documents with 100
   * edits each.
   */
  public static void main(String[] arguments) throws InterruptedException {
    List<String> histories =
        arguments.length > 0 ? List.of(arguments) : List.of("200x100", "1x10000", "1x20000");
    for (String history : histories) {
      String[] parts = history.split("x", 2);
      run(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
    }
  }

  private static void run(int documents, int edits) throws InterruptedException {
    try (ScratchDirectory scratch = ScratchDirectory.create();
        Device existingNode = Device.overLibp2p(scratch.path().resolve("old"))) {
      Database database = existingNode.pleach().createDatabase();
      Collection notes = database.createCollection("notes");
      write(notes, documents, edits);
      Thread.sleep(UNTIL_PACKED_MILLIS);
      try (Device newNode = Device.overLibp2p(scratch.path().resolve("next"));
          BackgroundWriter backgroundWriter = new BackgroundWriter(notes, "own")) {
        Invite invite = database.invite();
        long startNanos = System.nanoTime();
        long cpuStartNanos = CpuClock.processNow();
        Collection fetchedNotes =
            newNode.pleach().join(invite).awaitCollection("notes", Device.TIMEOUT);
        Device.await(50, () -> fetchedNotes.countDocuments(Filter.eq("times", edits)) == documents);
        System.out.printf(
            "%d x %d edits: synced after %.1f s, %.1f s of processor time; slowest of %s%n",
            documents,
            edits,
            (System.nanoTime() - startNanos) / 1e9,
            (CpuClock.processNow() - cpuStartNanos) / 1e9,
            backgroundWriter.summarizeAndReset());
      }
    }
  }

  private static void write(Collection notes, int documents, int edits) {
    List<Document> all = new ArrayList<>();
    for (int i = 0; i < documents; i++) {
      all.add(Document.of("_id", "note" + i).with("times", 0));
    }
    notes.insertMany(all);
    AsyncBatchRunner.run(
        IN_FLIGHT,
        edits * documents,
        i ->
            notes.updateOneAsync(
                Filter.eq("_id", "note" + i % documents),
                Update.inc("times", 1),
                UpdateOptions.defaults()));
  }
}
