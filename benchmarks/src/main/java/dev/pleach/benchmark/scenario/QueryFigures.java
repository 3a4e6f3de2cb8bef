package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Accumulator;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Stage;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures live queries, aggregations, text searches and locale-aware sorts on a RocksDB store. All
 * times are the processor time of all Java threads.
 */
public final class QueryFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("QueryFigures", "Measures live queries, lookups, sorting and text search.")
          .positional("DOCUMENTS", "20000", "the number of documents")
          .build(QueryFigures::execute);

  private static final int FLATS = 100;
  private static final int WORDS = 5_000;

  private QueryFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) {
    int count = arguments.count("DOCUMENTS");
    try (ScratchDirectory directory = ScratchDirectory.create();
        Device device =
            Device.onNetwork(InMemNetwork.on(Runnable::run), directory.path().resolve("one"))) {
      Database database = device.pleach().createDatabase();
      database
          .createCollection("flats")
          .insertMany(IntStream.range(0, FLATS).mapToObj(i -> Document.of("_id", i)).toList());
      Collection defects = database.createCollection("defects");
      Random random = new Random(1);
      defects.insertMany(IntStream.range(0, count).mapToObj(i -> defect(i, random)).toList());
      aggregate(defects);
      watch(defects, count);
      search(defects);
      time("nextId", 1_000, i -> defects.nextId());
    }
  }

  private static Document defect(int id, Random random) {
    String title = random.ints(8, 0, WORDS).mapToObj(i -> "w" + i).collect(Collectors.joining(" "));
    return Document.of(
        "_id", id, "flat", id % FLATS, "cost", random.nextInt(1_000), "title", title + " wall");
  }

  private static void aggregate(Collection defects) {
    time("reading all", 3, i -> defects.countDocuments(Filter.exists("cost", true)));
    Stage group =
        Stage.group("flat", Accumulator.sum("sum", "cost"), Accumulator.avg("avg", "cost"));
    time("group", 3, i -> defects.aggregate(group).toList());
    Stage byId = Stage.lookup("flats", "flat", "_id", "in");
    time("lookup by _id", 1, i -> defects.aggregate(byId, Stage.count("n")).toList());
    Sort byTitle = Sort.ascending("title");
    time("first 20 by code points", 3, i -> defects.find().sort(byTitle).limit(20).toList());
    time(
        "first 20 in German",
        3,
        i -> defects.find().sort(byTitle.in(Locale.GERMAN)).limit(20).toList());
  }

  private static void watch(Collection defects, int count) {
    IntConsumer raiseCost =
        i -> defects.updateOne(Filter.eq("_id", i % count), Update.inc("cost", 1_000 + 1_000 * i));
    int updates = Math.min(200, count);
    time("updates to warm up", updates, raiseCost);
    time("an update", updates, raiseCost);
    Semaphore calls = new Semaphore(0);
    Watch watch =
        defects
            .find()
            .sort(Sort.descending("cost"))
            .limit(50)
            .watch((all, changes) -> calls.release());
    calls.acquireUninterruptibly();
    time(
        "an update, until a live list of 50 shows it",
        updates,
        i -> {
          raiseCost.accept(1_000 + i);
          calls.acquireUninterruptibly();
        });
    watch.close();
  }

  private static void search(Collection defects) {
    time("a word without an index", 2, i -> defects.find(Filter.text("w" + i)).toList());
    time("making the text index", 1, i -> defects.createIndex(Index.text("title")));
    time("a rare word", 200, i -> defects.find(Filter.text("w" + i)).toList());
    time(
        "a rare word and a word of every document",
        50,
        i -> defects.find(Filter.text("wall w" + i)).toList());
    time(
        "first 20 with a word of every document",
        5,
        i -> defects.find(Filter.text("wall")).limit(20).toList());
  }

  private static void time(String label, int times, IntConsumer work) {
    long startNanos = CpuClock.processNow();
    IntStream.range(0, times).forEach(work);
    System.out.printf(
        Locale.ROOT, "%s: %.2f ms%n", label, (CpuClock.processNow() - startNanos) / 1e6 / times);
  }
}
