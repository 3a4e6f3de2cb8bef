package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collation;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Find;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Sort;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;

/**
 * Compares the queries of ordinary screens with prepared statements of SQLite, with the obvious
 * indexes on both sides. Times are warm medians of the processor time of the calling thread, which
 * runs the whole query.
 */
public final class PlannerFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("PlannerFigures", "Compares indexed queries with SQLite.")
          .positional("DOCUMENTS", "100000", "the number of documents, a multiple of 1000")
          .positional("FOLDER", "", "a folder that keeps the data for later runs")
          .option("--millis N", "40", "the duration of a round of one query")
          .build(PlannerFigures::execute);

  private static final int BATCH = 10_000;
  private static final int ROUNDS = 5;
  private static final List<String> INDEXES =
      List.of("owner", "helper", "name", "at", "priority,at", "status", "due", "tags,at");
  private static final List<String> SQL_INDEXES =
      List.of(
          "owner",
          "helper",
          "name",
          "at, id",
          "priority DESC, at",
          "status",
          "due",
          "tag, at",
          "name COLLATE NOCASE");

  private final Collection tasks;
  private final Connection sql;
  private final long roundNanos;
  private final List<Case> cases = new ArrayList<>();

  private record Case(String name, Callable<Long> pleach, Callable<Long> sqlite) {}

  private PlannerFigures(Collection tasks, Connection sql, long roundNanos) {
    this.roundNanos = roundNanos;
    this.tasks = tasks;
    this.sql = sql;
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws Exception {
    int count = arguments.multipleOf("DOCUMENTS", 1_000);
    long roundNanos = arguments.count("--millis") * 1_000_000L;
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      Path folder =
          arguments.optional("FOLDER").map(Path::of).orElse(scratch.path()).resolve("" + count);
      try (Pleach pleach = Pleach.open(folder.resolve("pleach"), options -> options.offline());
          Connection sql =
              DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("plain.db"))) {
        PlannerFigures figures =
            new PlannerFigures(pleach.database("work").createCollection("tasks"), sql, roundNanos);
        figures.createIndexes();
        if (figures.tasks.find().first().isEmpty()) {
          figures.fill(count);
        }

        figures.addCases(count);
        figures.measure();
      }
    }
  }

  private void fill(int count) throws SQLException {
    sql.setAutoCommit(false);
    try (Statement statement = sql.createStatement()) {
      statement.execute(
          "CREATE TABLE t(id TEXT PRIMARY KEY, owner, helper, name, at, priority, status, due, tag, doc)");
      Random random = new Random(1);
      for (int first = 0; first < count; first += BATCH) {
        insertBatch(first, Math.min(count, first + BATCH), count / 10, random);
        if ((first + BATCH) % (10 * BATCH) == 0) {
          System.err.println(first + BATCH + " documents");
        }
      }
      for (int i = 0; i < SQL_INDEXES.size(); i++) {
        statement.execute("CREATE INDEX i" + i + " ON t(" + SQL_INDEXES.get(i) + ")");
      }
      statement.execute("ANALYZE");
    }
    sql.setAutoCommit(true);
  }

  private void insertBatch(int first, int end, int owners, Random random) throws SQLException {
    List<String> fields =
        List.of("_id", "owner", "helper", "name", "at", "priority", "status", "due");
    List<Document> batch = new ArrayList<>();
    try (PreparedStatement insert =
        sql.prepareStatement("INSERT INTO t VALUES(?,?,?,?,?,?,?,?,?,?)")) {
      for (int i = first; i < end; i++) {
        List<Object> values =
            List.of(
                "u" + i / 10 + ":" + i,
                random.nextInt(owners),
                random.nextInt(owners),
                Long.toString(random.nextLong() >>> 2, 36),
                i / 2,
                random.nextInt(3),
                i % owners == 0 ? "open" : "done",
                i);
        Document document = Document.of("tags", List.of("t" + i % 3, "x" + i / 10));
        insert.clearParameters();
        for (int k = 0; k < (i % owners == 1 ? 8 : 7); k++) {
          document = document.with(fields.get(k), values.get(k));
          insert.setObject(k + 1, values.get(k));
        }
        insert.setString(9, "t" + i % 3);
        insert.setString(10, document.toString());
        insert.execute();
        batch.add(document);
      }
    }
    tasks.insertMany(batch);
  }

  private void createIndexes() {
    for (String paths : INDEXES) {

      tasks.createIndex(Index.of(List.of(paths.split(",", -1))));
    }
    tasks.createIndex(Index.ascending("name").withCollation(Collation.of(Locale.ENGLISH)));
  }

  private void addCases(int count) throws SQLException {
    int middle = count / 4;
    Sort newest = Sort.descending("at");
    add("equality", find("{'owner':7}"), "owner = 7");
    add("newest 20", tasks.find().sort(newest).limit(20), "1 ORDER BY at DESC LIMIT 20");
    add(
        "mine or shared with me",
        find("{'$or':[{'owner':7},{'helper':7}]}"),
        "owner = 7 OR helper = 7");
    add(
        "autocomplete",
        find("{'name':{'$regex':'^ab'}}").sort(Sort.ascending("name")).limit(20),
        "name GLOB 'ab*' ORDER BY name LIMIT 20");
    add(
        "next page by key",
        find("{'$or':[{'at':{'$gt':" + middle + "}},{'at':" + middle + ",'_id':{'$gt':'u'}}]}")
            .sort(Sort.ascending("at"))
            .limit(20),
        "(at, id) > (" + middle + ", 'u') ORDER BY at, id LIMIT 20");
    add(
        "priority down, date up",
        tasks.find().sort(Sort.descending("priority").thenAscending("at")).limit(20),
        "1 ORDER BY priority DESC, at LIMIT 20");
    add(
        "two priorities, newest",
        find("{'priority':{'$in':[0,1]}}").sort(newest).limit(20),
        "priority IN (0, 1) ORDER BY at DESC LIMIT 20");
    add("not done", find("{'status':{'$ne':'done'}}"), "status < 'done' OR status > 'done'");
    add(
        "common and rare value",
        find("{'priority':1,'status':'open'}"),
        "+priority = 1 AND status = 'open'");
    add(
        "done, newest",
        find("{'status':'done'}").sort(newest).limit(20),
        "+status = 'done' ORDER BY at DESC LIMIT 20");
    add(
        "alphabetical",
        tasks.find().sort(Sort.ascending("name").in(Locale.ENGLISH)).limit(20),
        "1 ORDER BY name COLLATE NOCASE LIMIT 20");
    add(
        "a tag, newest",
        find("{'tags':'t1'}").sort(newest).limit(20),
        "tag = 't1' ORDER BY at DESC LIMIT 20");
    add("has a due date", find("{'due':{'$exists':true}}"), "due >= 0");
    add("prefix of _id", find("{'_id':{'$regex':'^u7:'}}"), "id GLOB 'u7:*'");
    add(
        "five owners, by name",
        find("{'owner':{'$in':[1,3,5,7,9]}}").sort(Sort.ascending("name")),
        "owner IN (1, 3, 5, 7, 9) ORDER BY name");
    add(
        "range of 1,000",
        find("{'at':{'$gte':100,'$lt':600}}"),
        "at >= 100 AND at < 600 ORDER BY id");
    addCount(
        "distinct status",
        () -> (long) tasks.distinct("status").size(),
        "(SELECT DISTINCT status FROM t)");
    addCount("count of a priority", find("{'priority':1}")::count, "t WHERE priority = 1");
    addCount("count of all", tasks::countDocuments, "t");
  }

  private Find find(String filter) {
    return tasks.find(Document.parse(filter.replace('\'', '"')));
  }

  private void add(String name, Find find, String where) throws SQLException {
    PreparedStatement query = sql.prepareStatement("SELECT doc FROM t WHERE " + where);
    cases.add(
        new Case(
            name,
            () -> (long) find.toList().size(),
            () -> {
              List<String> found = new ArrayList<>();
              try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                  found.add(rows.getString(1));
                }
              }
              return (long) found.size();
            }));
  }

  private void addCount(String name, Callable<Long> pleach, String from) throws SQLException {
    PreparedStatement query = sql.prepareStatement("SELECT count(*) FROM " + from);
    cases.add(
        new Case(
            name,
            pleach,
            () -> {
              try (ResultSet row = query.executeQuery()) {
                return row.next() ? row.getLong(1) : 0;
              }
            }));
  }

  private void measure() throws Exception {
    for (int round = 0; round < 3 * ROUNDS; round++) {
      for (Case one : cases) {
        var unused = micros(one.pleach) + (round == 0 ? micros(one.sqlite) : 0);
      }
    }
    for (Case one : cases) {
      long found = one.pleach.call();
      if (found != one.sqlite.call()) {
        throw new IllegalStateException(one.name + ": the results have different sizes");
      }
      double[] pleach = new double[ROUNDS];
      double[] sqlite = new double[ROUNDS];
      for (int round = 0; round < ROUNDS; round++) {
        pleach[round] = micros(one.pleach);
        sqlite[round] = micros(one.sqlite);
      }
      Arrays.sort(pleach);
      Arrays.sort(sqlite);
      System.out.printf(
          Locale.ROOT,
          "%-24s %7d found %7.0f us, SQLite %7.0f us, %5.1f x%n",
          one.name,
          found,
          pleach[ROUNDS / 2],
          sqlite[ROUNDS / 2],
          pleach[ROUNDS / 2] / sqlite[ROUNDS / 2]);
    }
  }

  private double micros(Callable<Long> query) throws Exception {
    long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    long end = System.nanoTime() + roundNanos;
    int runs = 0;
    do {
      var unused = query.call();
      runs++;
    } while (System.nanoTime() < end);
    return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 1e3 / runs;
  }
}
