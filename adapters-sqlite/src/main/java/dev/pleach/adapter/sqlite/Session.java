package dev.pleach.adapter.sqlite;

import java.net.URI;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteOpenMode;
import org.sqlite.jdbc4.JDBC4Connection;

/** A connection with its prepared statements; for one thread at a time. */
final class Session implements AutoCloseable {
  /**
   * All sessions of a file are in one process, so they need not lock it for each read, nor share
   * memory by a file {@code -shm}.
   */
  private static final String ONE_PROCESS = Disk.IS_POSIX ? "?vfs=unix-excl" : "";

  private final SQLiteConnection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();

  private Session(SQLiteConnection connection) {
    this.connection = connection;
  }

  /** Connects to a file that is there. */
  static Session open(Path file) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.resetOpenMode(SQLiteOpenMode.CREATE);
    config.setOpenMode(SQLiteOpenMode.OPEN_URI);
    config.setOpenMode(SQLiteOpenMode.NOMUTEX);
    config.setGetGeneratedKeys(false);
    String name = uri(file) + ONE_PROCESS;
    SQLiteConnection connection =
        new JDBC4Connection("jdbc:sqlite:" + name, name, config.toProperties());
    // Transactions are begun in SQL; otherwise the driver tries to end one after each statement.
    connection.getConnectionConfig().setAutoCommit(false);
    return new Session(connection);
  }

  /** Returns a file's name in the form in which no character means anything to SQLite. */
  static String uri(Path file) {
    URI uri = file.toUri();
    String server = uri.getRawAuthority();
    return "file://" + (server == null ? "" : "//" + server) + uri.getRawPath();
  }

  /** Runs statements without keeping them. */
  void run(String script) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate(script);
    }
  }

  void update(String sql, @Nullable Object... values) throws SQLException {
    bound(sql, values).executeUpdate();
  }

  /** Returns rows, which are of one moment until they are closed. */
  ResultSet query(String sql, Object... values) throws SQLException {
    return bound(sql, values).executeQuery();
  }

  /** Returns the first column of the first row. */
  long number(String sql) throws SQLException {
    try (ResultSet row = query(sql)) {
      return row.next() ? row.getLong(1) : 0;
    }
  }

  /** Returns a column that only damage makes null. */
  static byte[] bytes(ResultSet row, int column) throws SQLException {
    byte[] bytes = row.getBytes(column);
    if (bytes == null) {
      throw new SQLException("a row is empty", null, SQLiteErrorCode.SQLITE_CORRUPT.code);
    }
    return bytes;
  }

  private PreparedStatement bound(String sql, @Nullable Object[] values) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      statements.put(sql, statement);
    }
    for (int i = 0; i < values.length; i++) {
      statement.setBytes(i + 1, (byte[]) values[i]);
    }
    return statement;
  }

  /** Ends what a failure has left: the transaction, and statements, which the driver then ends. */
  void recover() {
    for (PreparedStatement statement : statements.values()) {
      try {
        statement.close();
      } catch (SQLException e) {
        // It is closed, and repeats its last error.
      }
    }
    statements.clear();
    try {
      run("ROLLBACK");
    } catch (SQLException e) {
      // There is no transaction: after most failures SQLite has ended it.
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
