package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Update;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a soak test of one node. A background writer grows the history of one document. Other
 * documents are inserted, updated and deleted, an index is created and dropped, and a folder is
 * kept in sync. Every minute, a new peer joins and fetches everything. The program prints one line
 * per minute, and the values should stay constant.
 *
 * <pre>
 * java -cp benchmarks/target/benchmarks.jar dev.pleach.benchmark.scenario.SoakFigures [MINUTES]
 * </pre>
 */
public final class SoakFigures {
  private static final int DOCUMENTS = 2_000;
  private static final int CHANGED = 100;
  private static final int POLL_MILLIS = 200;
  private static final long MINUTE_NANOS = 60_000_000_000L;

  private final Path folder;
  private final Database database;
  private final Collection notes;
  private int round;

  private SoakFigures(Path folder, Device node) {
    this.folder = folder;
    this.database = node.pleach().createDatabase();
    this.notes = database.createCollection("notes");
  }

  /** Runs the soak test. The optional argument is the duration in minutes (default 30). */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int minutes = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 30;
    try (ScratchDirectory scratch = ScratchDirectory.create();
        Device node = Device.overLibp2p(scratch.path().resolve("node"))) {
      Path shared = Files.createDirectories(scratch.path().resolve("shared"));
      var unused = node.pleach().syncThrough("folder:" + shared.toAbsolutePath());
      new SoakFigures(scratch.path(), node).run(minutes);
    }
  }

  private void run(int minutes) throws InterruptedException {
    List<Document> all = new ArrayList<>();
    for (int i = 0; i < DOCUMENTS; i++) {
      all.add(Document.of("_id", "note" + i).with("round", 0));
    }
    notes.insertMany(all);
    try (BackgroundWriter backgroundWriter = new BackgroundWriter(notes, "own")) {
      for (round = 1; round <= minutes; round++) {
        long startNanos = System.nanoTime();
        change();
        double joinSeconds = join();
        while (System.nanoTime() - startNanos < MINUTE_NANOS) {
          Thread.sleep(POLL_MILLIS);
        }
        System.out.printf(
            "minute %d: a new peer synced in %.1f s; slowest of %s; %d MB live heap%n",
            round, joinSeconds, backgroundWriter.summarizeAndReset(), liveHeapBytes() >> 20);
      }
    }
  }

  private void change() {
    for (int i = 0; i < CHANGED; i++) {
      String id = "note" + (round * CHANGED + i) % DOCUMENTS;
      notes.updateOne(Filter.eq("_id", id), Update.set("round", round));
    }
    notes.deleteMany(Filter.eq("_id", "more" + (round - 1)));
    notes.insertOne(Document.of("_id", "more" + round).with("round", round));
    if (round % 2 == 1) {
      notes.createIndex(Index.ascending("round"));
    } else {
      notes.dropIndex(Index.ascending("round"));
    }
  }

  /** Starts a new peer and returns the seconds until the peer has all documents. */
  private double join() throws InterruptedException {
    long startNanos = System.nanoTime();
    try (Device newPeer = Device.overLibp2p(folder.resolve("peer" + round))) {
      Collection fetchedNotes =
          newPeer.pleach().join(database.invite()).awaitCollection("notes", Device.TIMEOUT);
      Device.await(POLL_MILLIS, () -> fetchedNotes.countDocuments(Filter.all()) >= DOCUMENTS + 2);
      return (System.nanoTime() - startNanos) / 1e9;
    }
  }

  private static long liveHeapBytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
