package dev.pleach.adapter.sqlite;

import dev.pleach.port.StoreException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;

/**
 * Pools sessions. Borrowing a session never blocks, so a visitor may call the store. The most
 * recently returned session is reused first, for writes and for reads, because a commit invalidates
 * the page caches of all other sessions.
 */
final class SessionPool {
  private static final Logger LOG = LoggerFactory.getLogger(SessionPool.class);

  private static final int IDLE_MAX = 4;
  private static final int USERS_MAX = Integer.MAX_VALUE;

  /**
   * The pragmas for each session. On macOS, only {@code fullfsync} forces data to the disk. The
   * cache size is in KiB per session.
   */
  private static final String SETTINGS =
      "PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; PRAGMA secure_delete = ON;"
          + " PRAGMA trusted_schema = OFF; PRAGMA cell_size_check = ON; PRAGMA temp_store = MEMORY;"
          + " PRAGMA cache_size = -16384;"
          + " PRAGMA journal_size_limit = 25165824";

  private final Path file;
  private final Deque<Session> idle = new ArrayDeque<>();
  private final Semaphore users = new Semaphore(USERS_MAX);
  private volatile boolean isClosed;

  /** Empty until the first session has opened the files. */
  private volatile Optional<StoreLocation> location = Optional.empty();

  /** An operation that runs in a session. */
  interface Work<T> {
    T run(Session session) throws SQLException;
  }

  private SessionPool(Path file) {
    this.file = file;
  }

  /**
   * Creates the pool and opens the first session, in which SQLite recovers the write-ahead log.
   * Closes the pool if the validation throws.
   */
  static SessionPool open(Path file, Work<Boolean> validation) throws SQLException {
    SessionPool sessions = new SessionPool(file);
    try {
      sessions.execute(
          session -> {
            Layout.requireSupported(
                file,
                session.queryLong("PRAGMA application_id"),
                session.queryLong("PRAGMA user_version"));
            session.run("PRAGMA journal_mode = WAL"); // another program may have changed the mode
            return session.queryLong("SELECT count(*) FROM store");
          });
      sessions.location = Optional.of(new StoreLocation(file));
      sessions.execute(validation);
      return sessions;
    } catch (SQLException | RuntimeException e) {
      sessions.close();
      if (e instanceof SQLException failure
          && SqliteExceptions.hasCode(failure, SQLiteErrorCode.SQLITE_BUSY)) {
        throw SqliteExceptions.inUse(file);
      }
      throw e;
    }
  }

  /**
   * Runs an operation and translates a SQLite failure into a store exception. {@code description}
   * describes the failed operation.
   */
  <T> T use(Supplier<String> description, Work<T> work) {
    try {
      return execute(work);
    } catch (SQLException e) {
      throw SqliteExceptions.of(file, description.get(), e);
    }
  }

  /** Runs an operation. If the operation throws, its open transaction is rolled back. */
  <T> T execute(Work<T> work) throws SQLException {
    if (isClosed || !users.tryAcquire()) {
      throw closedException();
    }
    try {
      Session session = acquire();
      try {
        return work.run(session);
      } catch (SQLException | RuntimeException | Error e) {
        session.recover();
        throw e;
      } finally {
        release(session);
      }
    } finally {
      users.release();
    }
  }

  void requireOpen() {
    if (isClosed) {
      throw closedException();
    }
  }

  /** Throws if the store is closed, or if its files were moved, deleted or replaced. */
  void requireUnchangedLocation() {
    requireOpen();
    location.ifPresent(StoreLocation::requireUnchanged);
  }

  private StoreException closedException() {
    return new StoreException("the store " + file + " is closed");
  }

  private Session acquire() throws SQLException {
    synchronized (idle) {
      if (!idle.isEmpty()) {
        return idle.pop();
      }
    }
    // A new session would combine another database file with this store's log, or the reverse.
    location.ifPresent(StoreLocation::requireUnchanged);
    Session session = Session.open(file);
    try {
      session.run(SETTINGS);
      return session;
    } catch (SQLException e) {
      closeSession(session);
      throw e;
    }
  }

  private void release(Session session) {
    Session spare;
    synchronized (idle) {
      idle.push(session);
      if (idle.size() <= IDLE_MAX) {
        return;
      }
      spare = idle.removeLast();
    }
    closeSession(spare);
  }

  private void closeSession(Session session) {
    try {
      session.close();
    } catch (SQLException e) {
      LOG.warn("a connection to {} cannot be closed: {}", file, e.getMessage());
    }
  }

  /**
   * Waits for running operations and closes all sessions. Closing the last session checkpoints the
   * write-ahead log into the file. Returns true on the first call. Only one thread at a time may
   * call this method.
   */
  boolean close() {
    if (isClosed) {
      return false;
    }
    isClosed = true;
    users.acquireUninterruptibly(USERS_MAX);
    synchronized (idle) {
      while (!idle.isEmpty()) {
        closeSession(idle.pop());
      }
    }
    return true;
  }
}
