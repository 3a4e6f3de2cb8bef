package dev.pleach.adapter.jdbc;

import dev.pleach.port.StoreException;
import dev.pleach.port.StoreProvider.StandbyListener;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How several stores take turns at one schema: each waits for the lock, and keeps it as long as the
 * server hears of it. The server alone decides that, and ends the session with the lock; so no two
 * clocks have to agree, and whoever has lost the lock has nothing left to write over.
 *
 * @param silenceSeconds after which the server ends a session that says nothing
 * @param listener is notified while another session holds the lock
 */
record Standby(int silenceSeconds, StandbyListener listener) {
  static final int SILENCE_SECONDS = 10;
  static final int SILENCE_SECONDS_MIN = 4;
  static final int SILENCE_SECONDS_MAX = 3_600;

  private static final Logger LOG = LoggerFactory.getLogger(Standby.class);
  private static final long ASK_MILLIS = 200;
  private static final long BEAT_MILLIS = 1_000;

  /** Keepalives, a second apart, with which the silence ends. */
  private static final int PROBES = 3;

  /** Starting, stopping, out of reach, or without a free connection. */
  private static final Set<String> AWAY =
      Set.of("08001", "08003", "08006", "53300", "57P01", "57P02", "57P03", "57P05");

  /**
   * TCP tells of a machine that has vanished: keepalives while nothing is on its way, from version
   * 12 on the user timeout while something is. From version 14 on the idle timeout also tells of a
   * process that hangs, and sees through a proxy.
   */
  private static final String SETTINGS =
      "SELECT set_config(name, wanted, false) FROM pg_settings JOIN (VALUES"
          + " ('tcp_keepalives_idle', '%1$s'), ('tcp_keepalives_interval', '1'),"
          + " ('tcp_keepalives_count', '%2$s'), ('tcp_user_timeout', '%3$ss'),"
          + " ('idle_session_timeout', '%3$ss'), ('idle_in_transaction_session_timeout', '%3$ss'),"
          + " ('application_name', ?)) AS ours (name, wanted) USING (name)";

  Standby {
    if (silenceSeconds < SILENCE_SECONDS_MIN || silenceSeconds > SILENCE_SECONDS_MAX) {
      throw new IllegalArgumentException(
          "silenceSeconds is from %s to %s, got %s"
              .formatted(SILENCE_SECONDS_MIN, SILENCE_SECONDS_MAX, silenceSeconds));
    }
  }

  Standby(int silenceSeconds) {
    this(silenceSeconds, isStandby -> {});
  }

  /**
   * Waits for the lock, however long another holds it or the server is away.
   *
   * @throws SQLException if the server answers and refuses, as it does a wrong password
   * @throws StoreException if the thread is interrupted, which it stays
   */
  Session await(Connections connections, Layout layout) throws SQLException {
    boolean isSaid = false;
    while (true) {
      try {
        return await(connections.connect(), layout);
      } catch (SQLException e) {
        if (!AWAY.contains(String.valueOf(e.getSQLState()))) {
          throw e;
        }
        if (!isSaid) {
          LOG.warn("waiting for PostgreSQL: {}", e.getMessage());
          isSaid = true;
        }
        pause(layout);
      }
    }
  }

  /** Asks again and again: a wait at the server could not be interrupted, nor told from silence. */
  private Session await(Connection connection, Layout layout) throws SQLException {
    try {
      set(connection, "pleach standby " + layout.name());
      if (!Session.tryLock(connection, layout)) {
        LOG.info("another node holds the schema {}: waiting as its standby", layout.name());
        pollLock(connection, layout);
        LOG.info("taking over the schema {}", layout.name());
      }
      set(connection, "pleach active " + layout.name());
      return Session.locked(connection, layout);
    } catch (SQLException | RuntimeException | Error e) {
      Connections.discard(connection);
      throw e;
    }
  }

  private void pollLock(Connection connection, Layout layout) throws SQLException {
    listener.standbyChanged(true);
    try {
      while (!Session.tryLock(connection, layout)) {
        pause(layout);
      }
    } finally {
      listener.standbyChanged(false);
    }
  }

  private void set(Connection connection, String name) throws SQLException {
    String sql = SETTINGS.formatted(silenceSeconds - PROBES, PROBES, silenceSeconds);
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setString(1, name);
      boolean unused = statement.execute();
    }
  }

  private static void pause(Layout layout) {
    try {
      Thread.sleep(ASK_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException("the wait for the schema " + layout.name() + " was ended", e);
    }
  }

  /** Lets the server hear of a writer, on a thread that ends with the connections. */
  static void keep(Writer writer, Connections connections) {
    Runnable beats =
        () -> {
          while (!connections.isClosedWithin(BEAT_MILLIS)) {
            writer.beat();
          }
        };
    Thread thread = new Thread(beats, "pleach-postgres-lock");
    thread.setDaemon(true);
    thread.start();
  }
}
