package dev.pleach.adapter.jdbc;

import dev.pleach.port.StoreException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;

/**
 * A connection that holds the lock on a schema. Whoever has it knows that every former holder's
 * session has ended, and with it its transactions.
 *
 * @param lastCommit the number of the last transaction, when the lock was taken
 */
record Session(Connection connection, UUID lastCommit) {
  /** What the server says if a lock is not free in time. */
  static final String IN_USE = "55P03";

  /** The server may need a moment to notice that a process was killed. */
  private static final long LOCK_WAIT_SECONDS_MAX = 5;

  /** Longest wait for a server that may be away. */
  private static final int CLOSING_MILLIS = 1_000;

  /**
   * Takes the lock, and makes the tables if they are not there.
   *
   * @throws SQLException with the state {@link #IN_USE} if another session holds the lock
   * @throws StoreException if the database must not be used as it is
   */
  static Session open(Connections connections, Layout layout) throws SQLException {
    Connection connection = connections.connect();
    try {
      lock(connection, layout, lockWaitSeconds(connections));
      return locked(connection, layout);
    } catch (SQLException | RuntimeException | Error e) {
      Connections.discard(connection);
      throw e;
    }
  }

  /** Returns the session of a connection that has taken the lock. */
  static Session locked(Connection connection, Layout layout) throws SQLException {
    setLockWait(connection, 0); // for ever, as for what an administrator does with a table
    prepare(connection, layout);
    return new Session(connection, lastCommit(connection, layout));
  }

  /** Takes the lock if it is free. */
  static boolean tryLock(Connection connection, Layout layout) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement("SELECT pg_try_advisory_lock(hashtextextended(?, 0))")) {
      statement.setString(1, lockName(layout));
      try (ResultSet row = statement.executeQuery()) {
        return row.next() && row.getBoolean(1);
      }
    }
  }

  private static String lockName(Layout layout) {
    return "pleach " + layout.name();
  }

  private static long lockWaitSeconds(Connections connections) {
    return Math.max(1, Math.min(LOCK_WAIT_SECONDS_MAX, connections.patienceSeconds()));
  }

  private static void lock(Connection connection, Layout layout, long seconds) throws SQLException {
    setLockWait(connection, seconds);
    try (PreparedStatement statement =
        connection.prepareStatement("SELECT pg_advisory_lock(hashtextextended(?, 0))")) {
      statement.setString(1, lockName(layout));
      boolean unused = statement.execute();
    }
  }

  private static void setLockWait(Connection connection, long seconds) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      boolean unused = statement.execute("SET lock_timeout = '" + seconds + "s'");
    }
  }

  private static void prepare(Connection connection, Layout layout) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet found = statement.executeQuery(layout.look())) {
      found.next();
      if (!found.getBoolean("is_durable")) {
        throw new StoreException(
            "the PostgreSQL server runs with fsync = off, so that a loss of power takes what it has"
                + " acknowledged: switch it on in postgresql.conf");
      }
      if (!found.getBoolean("has_store")) {
        boolean unused = statement.execute(layout.create(found.getBoolean("has_schema")));
      }
    }
  }

  private static UUID lastCommit(Connection connection, Layout layout) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery("SELECT format, last_commit FROM " + layout.table("store"))) {
      row.next();
      if (row.getInt(1) != Layout.FORMAT) {
        throw new StoreException(
            ("the store in schema %s has format %s, this version reads %s: use the version"
                    + " that wrote it")
                .formatted(layout.name(), row.getInt(1), Layout.FORMAT));
      }
      return row.getObject(2, UUID.class);
    }
  }

  /** Ends the session at once, also in the middle of an answer. */
  void abort() {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException e) {
      // It has ended already.
    }
  }

  /** Gives the lock back, also if the connection goes back into somebody's pool. */
  void close() {
    try (Statement statement = connection.createStatement()) {
      connection.setNetworkTimeout(Runnable::run, CLOSING_MILLIS);
      boolean unused = statement.execute("SELECT pg_advisory_unlock_all()");
    } catch (SQLException e) {
      // The session has ended already, or ends with the connection.
    }
    Connections.discard(connection);
  }
}
