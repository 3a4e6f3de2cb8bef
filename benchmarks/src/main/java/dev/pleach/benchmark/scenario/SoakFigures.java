package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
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
 */
public final class SoakFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("SoakFigures", "Measures the heap of a node under continuous load.")
          .positional("MINUTES", "30", "the number of rounds, each with a new peer")
          .option("--seconds N", "60", "the minimum duration of a round")
          .option("--documents N", "2000", "the number of documents")
          .build(SoakFigures::execute);

  private static final int CHANGED = 100;
  private static final int POLL_MILLIS = 200;

  private final Path folder;
  private final Database database;
  private final Collection notes;
  private final int documents;
  private int round;

  private SoakFigures(Path folder, Device node, int documents) {
    this.documents = documents;
    this.folder = folder;
    this.database = node.pleach().createDatabase();
    this.notes = database.createCollection("notes");
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws IOException, InterruptedException {
    int minutes = arguments.count("MINUTES");
    int documents = arguments.count("--documents");
    long roundNanos = arguments.count("--seconds", 0) * 1_000_000_000L;
    try (ScratchDirectory scratch = ScratchDirectory.create();
        Device node = Device.overLibp2p(scratch.path().resolve("node"))) {
      Path shared = Files.createDirectories(scratch.path().resolve("shared"));
      var unused = node.pleach().syncThrough("folder:" + shared.toAbsolutePath());
      new SoakFigures(scratch.path(), node, documents).run(minutes, roundNanos);
    }
  }

  private void run(int minutes, long roundNanos) throws InterruptedException {
    List<Document> all = new ArrayList<>();
    for (int i = 0; i < documents; i++) {
      all.add(Document.of("_id", "note" + i).with("round", 0));
    }
    notes.insertMany(all);
    try (BackgroundWriter backgroundWriter = new BackgroundWriter(notes, "own")) {
      for (round = 1; round <= minutes; round++) {
        long startNanos = System.nanoTime();
        change();
        double joinSeconds = join();
        while (System.nanoTime() - startNanos < roundNanos) {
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
      String id = "note" + (round * CHANGED + i) % documents;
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
      Device.await(POLL_MILLIS, () -> fetchedNotes.countDocuments(Filter.all()) >= documents + 2);
      return (System.nanoTime() - startNanos) / 1e9;
    }
  }

  private static long liveHeapBytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
