package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Sort;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/**
 * Compares a collection with an SQLite table and an H2 table, each containing JSON documents with
 * two indexes. Times are the processor time of the whole process, including the background work of
 * the databases.
 */
public final class CollectionFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("CollectionFigures", "Compares inserts and queries with SQLite and H2.")
          .repeated("DOCUMENTS", "1000 100000", "the sizes of the collections")
          .option("--queries N", "2000", "the number of queries per round")
          .build(CollectionFigures::execute);

  private static final int BATCH = 1_000;
  static final int PER_CITY = 20;
  private static final int ROUNDS = 5;

  private CollectionFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws Exception {
    List<Integer> sizes = arguments.counts("DOCUMENTS", PER_CITY);
    int queries = arguments.count("--queries");
    System.out.println(
        "documents  database  insert us  by _id us  by index us  range us  first answer ms");
    for (int documents : sizes) {
      for (String name : List.of("Pleach", "SQLite", "H2")) {
        measure(name, documents, queries);
      }
    }
  }

  /** A measured collection of documents that can be closed and reopened. */
  private interface MeasuredCollection extends AutoCloseable {
    void insert(int from, int to) throws Exception;

    int byId(int number) throws Exception;

    int byCity(int city) throws Exception;

    int byRange(int at) throws Exception;

    void open() throws Exception;
  }

  private static void measure(String name, int documents, int queries) throws Exception {
    try (ScratchDirectory directory = ScratchDirectory.create();
        MeasuredCollection measured = open(name, directory.path())) {
      CpuClock.start();
      for (int i = 0; i < documents; i += BATCH) {
        measured.insert(i, Math.min(documents, i + BATCH));
      }
      awaitIdle();
      double insert = CpuClock.stop().processNanos() / 1e3 / documents;
      SplittableRandom random = new SplittableRandom(1);
      double byId =
          micros(queries, i -> requireCount(1, () -> measured.byId(random.nextInt(documents))));
      int cities = documents / PER_CITY;
      double byIndex =
          micros(
              queries, i -> requireCount(PER_CITY, () -> measured.byCity(random.nextInt(cities))));
      double range =
          micros(
              queries,
              i -> requireCount(10, () -> measured.byRange(random.nextInt(documents - 10))));
      double[] reopened = new double[ROUNDS];
      for (int i = 0; i < ROUNDS; i++) {
        measured.close();
        CpuClock.start();
        measured.open();
        requireCount(1, () -> measured.byId(random.nextInt(documents)));
        reopened[i] = CpuClock.stop().processNanos() / 1e6;
      }
      System.out.printf(
          "%9d  %-8s  %9.1f  %9.1f  %11.1f  %8.1f  %15.0f%n",
          documents, name, insert, byId, byIndex, range, Samples.median(reopened));
    }
  }

  /**
   * Waits until the process is idle. The store's background work after the inserts belongs to the
   * cost of the inserts, not to the cost of a query.
   */
  private static void awaitIdle() throws InterruptedException {
    long before = CpuClock.processNow();
    for (int idlePolls = 0; idlePolls < 3; ) {
      Thread.sleep(200);
      long now = CpuClock.processNow();
      idlePolls = now - before < 20_000_000 ? idlePolls + 1 : 0;
      before = now;
    }
  }

  private static MeasuredCollection open(String name, Path directory) throws SQLException {
    return switch (name) {
      case "Pleach" -> new PleachCollection(directory);
      case "SQLite" -> SqlTable.sqlite(directory);
      default -> SqlTable.h2(directory);
    };
  }

  private interface Query {
    int run() throws Exception;
  }

  private static void requireCount(int expected, Query query) {
    try {
      int found = query.run();
      if (found != expected) {
        throw new IllegalStateException("found " + found + " documents, expected " + expected);
      }
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static double micros(int queries, IntConsumer query) {
    double[] rounds = new double[ROUNDS];
    for (int round = -1; round < ROUNDS; round++) {
      CpuClock.start();
      for (int i = 0; i < queries; i++) {
        query.accept(i);
      }
      double micros = CpuClock.stop().processNanos() / 1e3 / queries;
      if (round >= 0) {
        rounds[round] = micros;
      }
    }
    return Samples.median(rounds);
  }

  static Document task(int number) {
    return Document.builder()
        .put("_id", id(number))
        .put("city", city(number / PER_CITY))
        .put("at", number)
        .put("title", "water the plants")
        .put("done", false)
        .build();
  }

  static String id(int number) {
    return "task-%08d".formatted(number);
  }

  static String city(int number) {
    return "city-" + number;
  }

  private static final class PleachCollection implements MeasuredCollection {
    private final Device device;
    private final DatabaseId database;
    private Collection tasks;

    PleachCollection(Path directory) {
      device = Device.offline(directory);
      database = device.pleach().createDatabase().id();
      tasks = device.pleach().database(database).createCollection("tasks");
      tasks.createIndex(Index.ascending("city"));
      tasks.createIndex(Index.ascending("at"));
    }

    @Override
    public void insert(int from, int to) {
      List<Document> batch = new ArrayList<>();
      for (int i = from; i < to; i++) {
        batch.add(task(i));
      }
      tasks.insertMany(batch);
    }

    @Override
    public int byId(int number) {
      return tasks.findById(id(number)).isPresent() ? 1 : 0;
    }

    @Override
    public int byCity(int city) {
      return tasks.find(Filter.eq("city", city(city))).toList().size();
    }

    @Override
    public int byRange(int at) {
      return tasks.find(Filter.gte("at", at)).sort(Sort.ascending("at")).limit(10).toList().size();
    }

    @Override
    public void open() {
      device.start();
      tasks = device.pleach().database(database).collection("tasks");
    }

    @Override
    public void close() {
      device.close();
    }
  }

  /** An SQL table of JSON documents. */
  private static final class SqlTable implements MeasuredCollection {
    private final String url;
    private final String city;
    private final String at;
    private Connection connection;

    private SqlTable(String url, String city, String at, List<String> setup) throws SQLException {
      this.url = url;
      this.city = city;
      this.at = at;
      connection = DriverManager.getConnection(url);
      try (Statement statement = connection.createStatement()) {
        for (String one : setup) {
          statement.execute(one);
        }
      }
      connection.setAutoCommit(false);
    }

    static SqlTable sqlite(Path directory) throws SQLException {
      String city = "json_extract(document, '$.city')";
      String at = "json_extract(document, '$.at')";
      return new SqlTable(
          "jdbc:sqlite:" + directory.resolve("tasks.sqlite"),
          city,
          at,
          List.of(
              "PRAGMA journal_mode = WAL",
              "PRAGMA synchronous = FULL",
              "CREATE TABLE tasks (id TEXT PRIMARY KEY, document TEXT) WITHOUT ROWID",
              "CREATE INDEX by_city ON tasks (" + city + ")",
              "CREATE INDEX by_at ON tasks (" + at + ")"));
    }

    /**
     * Creates the H2 table. H2 cannot index an expression, so both indexed fields are also columns.
     */
    static SqlTable h2(Path directory) throws SQLException {
      return new SqlTable(
          "jdbc:h2:" + directory.toAbsolutePath().resolve("tasks"),
          "city",
          "at",
          List.of(
              "CREATE TABLE tasks (id VARCHAR PRIMARY KEY, document VARCHAR, city VARCHAR, at INT)",
              "CREATE INDEX by_city ON tasks (city)",
              "CREATE INDEX by_at ON tasks (at)"));
    }

    private boolean hasColumns() {
      return city.equals("city");
    }

    @Override
    public void insert(int from, int to) throws SQLException {
      String sql = "INSERT INTO tasks VALUES (?, ?" + (hasColumns() ? ", ?, ?)" : ")");
      try (PreparedStatement insert = connection.prepareStatement(sql)) {
        for (int i = from; i < to; i++) {
          String json =
              "{\"_id\":\"%s\",\"city\":\"%s\",\"at\":%d,\"title\":\"water the plants\",\"done\":false}"
                  .formatted(id(i), city(i / PER_CITY), i);
          insert.setString(1, id(i));
          insert.setString(2, json);
          if (hasColumns()) {
            insert.setString(3, city(i / PER_CITY));
            insert.setInt(4, i);
          }
          insert.addBatch();
        }
        insert.executeBatch();
      }
      connection.commit();
    }

    private int count(String condition, Object argument) throws SQLException {
      try (PreparedStatement query =
          connection.prepareStatement("SELECT document FROM tasks WHERE " + condition)) {
        query.setObject(1, argument);
        int found = 0;
        try (ResultSet rows = query.executeQuery()) {
          while (rows.next()) {
            found += rows.getString(1).isEmpty() ? 0 : 1;
          }
        }
        return found;
      }
    }

    @Override
    public int byId(int number) throws SQLException {
      return count("id = ?", id(number));
    }

    @Override
    public int byCity(int number) throws SQLException {
      return count(city + " = ? ORDER BY id", city(number));
    }

    @Override
    public int byRange(int number) throws SQLException {
      return count(at + " >= ? ORDER BY " + at + ", id LIMIT 10", number);
    }

    @Override
    public void open() throws SQLException {
      connection = DriverManager.getConnection(url);
      connection.setAutoCommit(false);
    }

    @Override
    public void close() throws SQLException {
      connection.rollback();
      connection.close();
    }
  }
}
