package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.jdbc.JdbcStore;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Measures one collection in RocksDB, in SQLite and, if a JDBC URL is given, in PostgreSQL. Each
 * result has both the elapsed time, because a store spends much of its time waiting, and the
 * processor time of this process.
 *
 * <p>The schema must be empty, and is not dropped afterwards.
 */
public final class StoreFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("StoreFigures", "Compares RocksDB, SQLite and PostgreSQL as stores.")
          .positional(
              "DOCUMENTS",
              StoreFigures.DEFAULT_DOCUMENTS,
              "the number of documents, a multiple of 1000")
          .positional("JDBC-URL", "", "a PostgreSQL database")
          .positional("SCHEMA", "benchmark", "an empty schema, which is not dropped afterwards")
          .build(StoreFigures::execute);

  private static final String DEFAULT_DOCUMENTS = "10000";
  private static final int BATCH = 1_000;
  private static final int CALLERS = 64;
  private static final int CHUNK_BYTES = 65_536;
  private static final int CHUNKS_IN_A_BATCH = 16;

  private final int documents;
  private final int calls;
  private final Map<String, String> figures = new LinkedHashMap<>();

  private StoreFigures(int documents) {
    this.documents = documents;
    this.calls = Math.min(documents / 10, 1_000);
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    if (!all.isEmpty() && all.get(0).contains(":")) { // The URL may come first.
      all.add(0, DEFAULT_DOCUMENTS);
    }
    COMMAND.runAndExit(all.toArray(String[]::new));
  }

  private static void execute(Arguments arguments) throws Exception {
    int documents = arguments.multipleOf("DOCUMENTS", BATCH);
    Map<String, Function<Path, Store>> stores = new LinkedHashMap<>();
    stores.put("RocksDB", folder -> RocksStores.open(RocksStoreOptions.of(folder)));
    stores.put("SQLite", folder -> SqliteStore.open(folder.resolve("pleach.db")));
    for (Function<Path, Store> store : stores.values()) {
      // Warms up, or the first store would include JIT time.
      new StoreFigures(Math.min(documents, 2 * BATCH)).measure(store);
    }
    if (arguments.has("JDBC-URL")) {
      String url = arguments.text("JDBC-URL");
      stores.put("PostgreSQL", folder -> JdbcStore.open(url, arguments.text("SCHEMA")));
    }
    Map<String, String> lines = new LinkedHashMap<>();
    for (Map.Entry<String, Function<Path, Store>> store : stores.entrySet()) {
      StoreFigures run = new StoreFigures(documents);
      run.figures.put("us each, elapsed / processor", store.getKey());
      run.measure(store.getValue());
      run.figures.forEach(
          (label, figure) -> lines.merge(label, "%20s".formatted(figure), String::concat));
    }
    lines.forEach((label, line) -> System.out.printf("%-32s%s%n", label, line));
  }

  private void measure(Function<Path, Store> stores) throws Exception {
    try (ScratchDirectory directory = ScratchDirectory.create()) {
      DatabaseId id;
      try (Store store = stores.apply(directory.path());
          Pleach pleach = open(store, directory)) {
        Database database = pleach.createDatabase();
        id = database.id();
        write(database.createCollection("tasks"));
      }
      long[] startClocks = clocks();
      try (Store store = stores.apply(directory.path())) {
        try (Pleach pleach = open(store, directory)) {
          Collection tasks = pleach.database(id).collection("tasks");
          requireSize(1, tasks.findById(CollectionFigures.id(0)).stream().toList());
          recordTimes("open to first answer", startClocks, 1);
          figures.put("KB on disk", String.valueOf(store.bytes().orElse(0) / 1000));
          read(tasks);
        }
        time("compact", 1, 1, 1, i -> store.compact());
        figures.put("KB on disk, compacted", String.valueOf(store.bytes().orElse(0) / 1000));
        measureRawStore(store);
      }
    }
  }

  private void write(Collection tasks) throws Exception {
    tasks.createIndex(Index.ascending("city"));
    time(
        "insert, 1000 at a time",
        1,
        documents / BATCH,
        BATCH,
        i -> tasks.insertMany(batch(i * BATCH)));
    time("insert, one caller", 1, calls, 1, i -> tasks.insertOne(Document.of("note", i)));
    time("insert, 64 callers", CALLERS, 4 * calls, 1, i -> tasks.insertOne(Document.of("note", i)));
  }

  private void read(Collection tasks) throws Exception {
    Random random = new Random(1);
    time(
        "by _id",
        1,
        4 * calls,
        1,
        i ->
            requireSize(
                1,
                tasks.findById(CollectionFigures.id(random.nextInt(documents))).stream().toList()));
    int cities = documents / CollectionFigures.PER_CITY;
    time(
        "by index, 20 found",
        1,
        calls,
        1,
        i -> requireSize(CollectionFigures.PER_CITY, inCity(tasks, random.nextInt(cities))));
    time(
        "all, each document",
        1,
        1,
        documents,
        i -> requireSize(1, tasks.find(Filter.eq("at", documents - 1)).toList()));
  }

  /** Measures the store directly, with small rows and with rows the size of an attachment chunk. */
  private void measureRawStore(Store store) throws Exception {
    Random random = new Random(1);
    time(
        "store: commit of a row", 1, calls, 1, i -> store.commit(rows("small", i, 1, 100, random)));
    time(
        "store: read of a row",
        1,
        20 * calls,
        1,
        i -> requireSize(1, store.indexes().get("small", key(i % calls)).stream().toList()));
    int batches = calls / 50;
    time(
        "store: write of 64 KB",
        1,
        batches,
        CHUNKS_IN_A_BATCH,
        i ->
            store.commit(
                rows("long", i * CHUNKS_IN_A_BATCH, CHUNKS_IN_A_BATCH, CHUNK_BYTES, random)));
    time(
        "store: read of 64 KB",
        1,
        batches * CHUNKS_IN_A_BATCH,
        1,
        i -> requireSize(1, store.indexes().get("long", key(i)).stream().toList()));
  }

  private static Batch rows(String index, int from, int count, int bytes, Random random) {
    List<IndexRow> rows = new ArrayList<>();
    for (int i = from; i < from + count; i++) {
      byte[] value = new byte[bytes];
      random.nextBytes(value);
      rows.add(IndexRow.put(index, key(i), value));
    }
    return new Batch(List.of(), List.of(), rows, List.of());
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(Integer.reverse(number)).array();
  }

  private static long[] clocks() {
    return new long[] {
      System.nanoTime(), ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos()
    };
  }

  private void recordTimes(String label, long[] startClocks, int units) {
    long[] now = clocks();
    figures.put(
        label,
        "%.1f / %.1f"
            .formatted(
                (now[0] - startClocks[0]) / 1e3 / units, (now[1] - startClocks[1]) / 1e3 / units));
  }

  private static Pleach open(Store store, ScratchDirectory directory) {
    return Pleach.open(
        PleachOptions.builder(store, FileKeyStore.in(directory.path().resolve("keys"))).build());
  }

  private static List<Document> inCity(Collection tasks, int city) {
    return tasks.find(Filter.eq("city", CollectionFigures.city(city))).toList();
  }

  private static List<Document> batch(int from) {
    return IntStream.range(from, from + BATCH).mapToObj(CollectionFigures::task).toList();
  }

  private static void requireSize(int expected, List<?> found) {
    if (found.size() != expected) {
      throw new IllegalStateException("found " + found.size() + ", expected " + expected);
    }
  }

  /**
   * Runs a call repeatedly on {@code callers} threads, and records the time per unit. Each call
   * processes {@code units} units.
   */
  private void time(String label, int callers, int times, int units, IntConsumer call)
      throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(callers);
    try {
      long[] startClocks = clocks();
      List<Future<?>> running = new ArrayList<>();
      for (int caller = 0; caller < callers; caller++) {
        int first = caller;
        running.add(
            threads.submit(
                () -> {
                  for (int i = first; i < times; i += callers) {
                    call.accept(i);
                  }
                }));
      }
      for (Future<?> one : running) {
        one.get();
      }
      recordTimes(label, startClocks, times * units);
    } finally {
      threads.shutdownNow();
    }
  }
}
