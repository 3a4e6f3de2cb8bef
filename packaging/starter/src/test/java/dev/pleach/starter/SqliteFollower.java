package dev.pleach.starter;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.FeedEntry;
import dev.pleach.docdb.Json;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** Copies a collection into SQLite. docs/how-to/change-feed.md quotes this code. */
final class SqliteFollower {
  private SqliteFollower() {}

  static Connection open(Path file) throws SQLException {
    Connection sql = DriverManager.getConnection("jdbc:sqlite:" + file);
    run(sql, "CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, json TEXT)");
    run(sql, "CREATE TABLE IF NOT EXISTS feeds (name TEXT PRIMARY KEY, position TEXT)");
    sql.setAutoCommit(false);
    return sql;
  }

  static boolean copyPage(Collection orders, Connection sql) throws SQLException {
    List<FeedEntry> entries = orders.changes(savedPosition(sql), 1_000, Duration.ofSeconds(1));
    for (FeedEntry entry : entries) {
      String id = Json.write(entry.id());
      switch (entry.kind()) {
        case UPSERTED ->
            run(sql, "REPLACE INTO orders VALUES (?, ?)", id, entry.document().get().toJson());
        case DELETED, ERASED, EVICTED -> run(sql, "DELETE FROM orders WHERE id = ?", id);
        case RESET -> run(sql, "DELETE FROM orders");
      }
      run(sql, "REPLACE INTO feeds VALUES ('orders', ?)", entry.position());
    }
    sql.commit(); // The rows and the position become durable together.
    return !entries.isEmpty();
  }

  private static String savedPosition(Connection sql) throws SQLException {
    try (Statement query = sql.createStatement();
        ResultSet row = query.executeQuery("SELECT position FROM feeds WHERE name = 'orders'")) {
      return row.next() ? row.getString(1) : FeedEntry.START;
    }
  }

  static void run(Connection sql, String text, String... values) throws SQLException {
    try (PreparedStatement statement = sql.prepareStatement(text)) {
      for (int i = 0; i < values.length; i++) {
        statement.setString(i + 1, values[i]);
      }
      statement.execute();
    }
  }
}
