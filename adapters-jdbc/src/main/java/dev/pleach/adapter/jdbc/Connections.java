package dev.pleach.adapter.jdbc;

import dev.pleach.port.StoreException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connections to the server, set up as the store needs them. Some are kept for the next reader. */
final class Connections {
  static final long PATIENCE_SECONDS = 60;

  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

  private static final int IDLE_MAX = 8;
  private static final long PAUSE_MILLIS = 100;

  /** For a server that answers, but is busy. */
  private static final int ANSWER_SECONDS = 5;

  /** For whoever asks how things stand. */
  private static final int STATUS_SECONDS = 2;

  /**
   * What the store asks of a session, whatever the server's defaults are. Every statement finds its
   * rows by their keys, so the planner need not guess from statistics, which a young table lacks. A
   * visitor may take its time. A machine that went dark gives its lock back within half a minute.
   */
  private static final String SETTINGS =
      "SELECT set_config(name, wanted, false) FROM pg_settings JOIN (VALUES"
          + " ('enable_seqscan', 'off'), ('enable_bitmapscan', 'off'), ('enable_sort', 'off'),"
          + " ('jit', 'off'), ('plan_cache_mode', 'force_generic_plan'),"
          + " ('default_transaction_isolation', 'read committed'),"
          + " ('statement_timeout', '0'), ('idle_session_timeout', '0'),"
          + " ('idle_in_transaction_session_timeout', '0'),"
          + " ('tcp_keepalives_idle', '10'), ('tcp_keepalives_interval', '5'),"
          + " ('tcp_keepalives_count', '3')) AS ours (name, wanted) USING (name)"
          + " UNION ALL SELECT set_config('synchronous_commit', 'on', false)"
          + " WHERE current_setting('synchronous_commit') = 'off'";

  /** Something that is tried until the server answers. */
  interface Attempt<T> {
    T run() throws SQLException;
  }

  private final Attempt<Connection> source;
  private final long patienceSeconds;
  private final Deque<Connection> idle = new ConcurrentLinkedDeque<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Optional<Outage> outage = Optional.empty();

  /** When it answered last after it had been away. */
  private volatile long backNanos = System.nanoTime();

  Connections(Attempt<Connection> source, long patienceSeconds) {
    this.source = source;
    this.patienceSeconds = patienceSeconds;
  }

  /** Returns how long calls wait for a server that went away, from when it went. */
  long patienceSeconds() {
    return patienceSeconds;
  }

  boolean isClosed() {
    return closed.getCount() == 0;
  }

  void checkOpen() {
    if (isClosed()) {
      throw new StoreException("the store in PostgreSQL is closed");
    }
  }

  /** Returns a fresh connection. */
  Connection connect() throws SQLException {
    Connection connection = source.run();
    try (Statement statement = connection.createStatement()) {
      connection.setAutoCommit(true);
      statement.execute(SETTINGS);
      return connection;
    } catch (SQLException e) {
      discard(connection);
      throw e;
    }
  }

  /** Returns a connection for one reader, which gives it back or discards it. */
  Connection take() throws SQLException {
    Connection known = idle.poll();
    return known != null
        ? known
        : patiently(
            () -> {
              Connection kept = idle.poll();
              return kept != null ? kept : connect();
            });
  }

  /** Takes back a connection over which the server has just answered. */
  void giveBack(Connection connection) {
    if (idle.size() < IDLE_MAX) {
      idle.push(connection);
    } else {
      discard(connection);
    }
    if (outage.isPresent()) {
      end();
    }
    if (isClosed()) {
      discardIdle();
    }
  }

  private synchronized void end() {
    outage.ifPresent(Outage::end);
    outage = Optional.empty();
    backNanos = System.nanoTime();
  }

  /**
   * Returns what an attempt returns. While the server is away it waits, and then tries again.
   *
   * @throws AwayException once the server has been away for as long as patience lasts
   * @throws SQLException the last one, if the server answers and the attempt fails for as long
   */
  <T> T patiently(Attempt<T> attempt) throws SQLException {
    long began = System.nanoTime();
    while (true) {
      awaitServer();
      try {
        return attempt.run();
      } catch (SQLException e) {
        if (isClosed() || isPatienceOver(began)) {
          throw e;
        }
        lost(e, System.nanoTime());
      }
    }
  }

  private boolean isPatienceOver(long beganNanos) {
    return System.nanoTime() - beganNanos > TimeUnit.SECONDS.toNanos(patienceSeconds);
  }

  private void awaitServer() {
    Optional<Outage> now = outage;
    if (now.isPresent() && !now.get().isOverWithin(patienceSeconds)) {
      throw new AwayException(now.get().message());
    }
    checkOpen();
  }

  /**
   * Looks for the server, on a thread that ends once it answers, unless that is done already.
   *
   * @param sinceNanos when the call began of which nothing came
   */
  synchronized void lost(SQLException cause, long sinceNanos) {
    if (outage.isEmpty() && !isClosed()) {
      discardIdle(); // they are dead as well
      Outage begun = new Outage(sinceNanos, cause);
      Thread seeker = new Thread(() -> seek(begun), "pleach-postgres");
      seeker.setDaemon(true);
      seeker.start();
      outage = Optional.of(begun);
    }
  }

  private void seek(Outage begun) {
    boolean isSaid = false;
    if (System.nanoTime() - backNanos < TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS)) {
      pause(); // it answers, and yet somebody's attempts fail
    }
    while (!begun.isOver()) {
      try {
        giveBack(connect());
        break;
      } catch (SQLException e) {
        begun.explain(e);
      } catch (RuntimeException e) { // of somebody's pool
        begun.explain(new SQLException(e.toString(), e));
      }
      if (!isSaid) {
        LOG.warn("{}", begun.message());
        isSaid = true;
      }
      pause();
    }
    end(); // again, for one that was not noted yet when the server answered
    if (isSaid && !isClosed()) {
      LOG.warn("PostgreSQL answers again");
    }
  }

  private void pause() {
    boolean unused = isClosedWithin(PAUSE_MILLIS);
  }

  /** For the store's own threads. */
  boolean isClosedWithin(long millis) {
    try {
      return closed.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      LOG.debug("nobody interrupts this thread", e);
      return isClosed();
    }
  }

  /** Returns what is wrong if the server is away; where nobody knows, it is asked. */
  Optional<String> trouble() {
    if (outage.isEmpty()) {
      Connection kept = idle.poll();
      if (kept != null && isAlive(kept, STATUS_SECONDS)) {
        giveBack(kept);
      } else {
        Optional.ofNullable(kept).ifPresent(Connections::discard);
        lost(new SQLException("it does not answer"), System.nanoTime());
      }
    }
    return outage.filter(now -> !now.isOverWithin(STATUS_SECONDS)).map(Outage::message);
  }

  /** Returns true if the server still answers: what failed, failed there, not on the way. */
  static boolean isAlive(Connection connection) {
    return isAlive(connection, ANSWER_SECONDS);
  }

  private static boolean isAlive(Connection connection, int seconds) {
    try {
      return connection.isValid(seconds);
    } catch (SQLException e) {
      return false;
    }
  }

  static void discard(Connection connection) {
    try {
      connection.close();
    } catch (SQLException e) {
      // It is gone already.
    }
  }

  private void discardIdle() {
    for (Connection one = idle.poll(); one != null; one = idle.poll()) {
      discard(one);
    }
  }

  /** Lets nobody wait any longer, and closes what is not in use. */
  void close() {
    closed.countDown();
    end();
    discardIdle();
  }
}
