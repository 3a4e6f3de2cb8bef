package dev.pleach.benchmark.scenario;

import static dev.pleach.benchmark.scenario.BulkResult.requireCount;

import dev.pleach.benchmark.scenario.BulkResult.Phase;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.Random;

/**
 * Runs one round of {@link BulkFigures} in a plain SQLite table of JSON texts. Each commit is
 * forced to the disk, as in Pleach. Filling a peer is a local copy, row by row.
 */
record SqliteBulkRun(boolean hasIndexes) {
  private static final String INSERT = "INSERT INTO people VALUES (?, ?)";
  private static final String INCREMENT =
      "UPDATE people SET body = json_set(body, '$.age', body ->> '$.age' + 1)";

  BulkResult run(Path folder, List<Document> documents) throws SQLException {
    BulkResult result = new BulkResult();
    List<String> texts = documents.stream().map(one -> Json.write(one.toValue())).toList();
    int count = texts.size();
    Path file = folder.resolve("first.db");
    try (Connection first = create(file);
        Connection second = create(folder.resolve("second.db"));
        Statement statement = first.createStatement()) {
      result.measure(Phase.INSERT, count, () -> insert(first, texts));
      result.insertedBytes = compactedBytes(statement, file);
      result.measure(Phase.FIND_BY_ID, count, () -> findById(first, count));
      result.measure(Phase.SCAN, count, () -> requireCount(count, scan(statement)));
      result.measure(Phase.FILL, count, () -> copy(statement, second));
      result.measure(
          Phase.UPDATE_ALL, count, () -> requireCount(count, statement.executeUpdate(INCREMENT)));
      result.updatedBytes = compactedBytes(statement, file);
      result.measure(
          Phase.UPDATE_ONE, BulkResult.singleUpdates(count), () -> updateSingly(first, count));
    }
    return result;
  }

  private Connection create(Path file) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("jdbc.get_generated_keys", "false");
    Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file, properties);
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate(
          "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA cache_size = -8192;"
              + " CREATE TABLE people (id TEXT PRIMARY KEY, body TEXT) WITHOUT ROWID");
      if (hasIndexes) {
        statement.executeUpdate("CREATE INDEX by_city ON people (body ->> '$.city')");
        statement.executeUpdate("CREATE INDEX by_age ON people (body ->> '$.age')");
      }
    }
    return connection;
  }

  private static void insert(Connection connection, List<String> texts) throws SQLException {
    connection.setAutoCommit(false);
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      for (int i = 0; i < texts.size(); i++) {
        insertRow(insert, i, BulkDocuments.id(i), texts.get(i));
      }
    }
    connection.setAutoCommit(true);
  }

  private static void copy(Statement source, Connection target) throws SQLException {
    target.setAutoCommit(false);
    try (PreparedStatement insert = target.prepareStatement(INSERT);
        ResultSet rows = source.executeQuery("SELECT id, body FROM people")) {
      for (int i = 0; rows.next(); i++) {
        insertRow(insert, i, rows.getString(1), rows.getString(2));
      }
    }
    target.setAutoCommit(true);
  }

  private static void insertRow(PreparedStatement insert, int index, String id, String body)
      throws SQLException {
    insert.setString(1, id);
    insert.setString(2, body);
    insert.executeUpdate();
    if ((index + 1) % BulkResult.BATCH_SIZE == 0) {
      insert.getConnection().commit();
    }
  }

  private static void findById(Connection connection, int count) throws SQLException {
    Random random = new Random(2);
    try (PreparedStatement find =
        connection.prepareStatement("SELECT body FROM people WHERE id = ?")) {
      for (int i = 0; i < count; i++) {
        find.setString(1, BulkDocuments.id(random.nextInt(count)));
        try (ResultSet rows = find.executeQuery()) {
          requireCount(1, readTexts(rows));
        }
      }
    }
  }

  private static int scan(Statement statement) throws SQLException {
    try (ResultSet rows = statement.executeQuery("SELECT body FROM people ORDER BY id")) {
      return readTexts(rows);
    }
  }

  private static int readTexts(ResultSet rows) throws SQLException {
    int count = 0;
    while (rows.next() && !rows.getString(1).isEmpty()) {
      count++;
    }
    return count;
  }

  private static void updateSingly(Connection connection, int count) throws SQLException {
    Random random = new Random(3);
    try (PreparedStatement update = connection.prepareStatement(INCREMENT + " WHERE id = ?")) {
      for (int i = 0; i < BulkResult.singleUpdates(count); i++) {
        update.setString(1, BulkDocuments.id(random.nextInt(count)));
        requireCount(1, update.executeUpdate());
      }
    }
  }

  private static long compactedBytes(Statement statement, Path file) throws SQLException {
    statement.executeUpdate("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)");
    return file.toFile().length();
  }
}
