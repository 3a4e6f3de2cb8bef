package dev.pleach.adapter.jdbc;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.support.StoreTables;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits batches one at a time on the {@link Session} that holds the schema lock. Because of the
 * lock, the rows that this class reads cannot change before this class writes.
 */
final class Writer {
  private static final Logger LOG = LoggerFactory.getLogger(Writer.class);

  private static final String PASSWORD_REMEDY =
      "; the password is read from the environment variable PGPASSWORD or the file" + " ~/.pgpass";

  /** The time that closing the store waits for a running commit. */
  private static final long CLOSING_SECONDS = 1;

  private final Connections connections;
  private final Layout layout;

  /**
   * The lock is fair, because a thread that commits continuously would otherwise starve the others.
   */
  private final Lock turn = new ReentrantLock(true);

  private UUID lastCommit;

  /** The id of the last transaction that was started, regardless of its outcome. */
  private UUID lastBegun;

  /** The current session, or null while the connection is lost. */
  private volatile @Nullable Session session;

  private @Nullable StoreException failure;

  /** True if standbys may be waiting for the lock. In that case a lost session is not reopened. */
  private final boolean takesTurns;

  private final CompletableFuture<String> givenUp = new CompletableFuture<>();

  private Writer(Connections connections, Layout layout, Session session, boolean takesTurns) {
    this.takesTurns = takesTurns;
    this.connections = connections;
    this.layout = layout;
    this.session = session;
    this.lastCommit = session.lastCommit();
    this.lastBegun = lastCommit;
  }

  /**
   * Acquires the lock on the schema and returns the writer.
   *
   * @param standby if present, this method waits until the lock is free
   * @throws StoreInUseException if another store holds the lock
   */
  static Writer open(Connections connections, Layout layout, Optional<Standby> standby) {
    try {
      if (standby.isEmpty()) {
        return new Writer(connections, layout, Session.open(connections, layout), false);
      }
      Writer writer =
          new Writer(connections, layout, standby.get().await(connections, layout), true);
      Standby.keep(writer, connections);
      return writer;
    } catch (SQLException e) {
      if (Session.IN_USE.equals(e.getSQLState())) {
        throw inUse(layout);
      }
      throw new StoreException(
          "cannot open the store in schema "
              + layout.name()
              + ": "
              + e.getMessage()
              + (isForWantOfPassword(e) ? PASSWORD_REMEDY : ""),
          e);
    }
  }

  private static StoreInUseException inUse(Layout layout) {
    return new StoreInUseException(
        "another node holds the schema "
            + layout.name()
            + ": give each node its own schema, or set standby=true to make this node wait."
            + " If the other node's machine has just failed, try again in half a minute");
  }

  private static boolean isForWantOfPassword(SQLException e) {
    String state = String.valueOf(e.getSQLState());
    return state.startsWith("28") || state.equals("08004");
  }

  CommitResult commit(Batch batch) {
    turn.lock();
    try {
      if (!givenUp.isDone()) {
        connections.checkOpen();
      }
      StoreException failed = failure;
      if (failed != null) {
        throw new StoreException(String.valueOf(failed.getMessage()), failed);
      }
      return write(batch);
    } finally {
      turn.unlock();
    }
  }

  private CommitResult write(Batch batch) {
    UUID number = UUID.randomUUID();
    long began = System.nanoTime();
    while (true) {
      Session open = session(number);
      if (lastCommit.equals(number)) { // the commit succeeded, and only the response was lost
        return new CommitResult.Committed();
      }
      try {
        return write(open.connection(), batch, number);
      } catch (SQLException e) {
        if (takesTurns && lastBegun.equals(number)) {
          throw new StoreException(
              refuse(e).getMessage()
                  + ". This change may have been committed: check before retrying",
              e);
        }
        lose(open, e, began);
      } catch (CorruptDataException e) { // the stored heads are corrupt; nothing was written
        throw e;
      } catch (RuntimeException | Error e) { // e.g. out of memory; a transaction may be open
        throw refuse(e);
      }
    }
  }

  private CommitResult write(Connection connection, Batch batch, UUID number) throws SQLException {
    Map<DocumentId, Frontier> heads = heads(connection, batch.headMoves());
    for (HeadMove move : batch.headMoves()) {
      Frontier actual = heads.getOrDefault(move.document(), Frontier.EMPTY);
      if (!actual.equals(move.expected())) {
        return new CommitResult.HeadsMoved(move.document(), actual);
      }
    }
    Changes changes = new Changes(batch);
    if (!changes.isEmpty()) {
      lastBegun = number;
      changes.write(connection, layout, number);
      lastCommit = number;
    }
    return new CommitResult.Committed();
  }

  /**
   * Discards a lost session so that the commit can be retried. Throws instead if the failure was
   * not a network failure, or if failover is enabled.
   */
  private void lose(Session lost, SQLException cause, long beganNanos) {
    if (takesTurns || Connections.isAlive(lost.connection())) {
      throw refuse(cause);
    }
    Connections.discard(lost.connection());
    session = null;
    connections.lost(cause, beganNanos);
  }

  private Map<DocumentId, Frontier> heads(Connection connection, List<HeadMove> moves)
      throws SQLException {
    Map<DocumentId, Frontier> heads = new HashMap<>();
    if (!moves.isEmpty()) {
      try (PreparedStatement statement =
          connection.prepareStatement(
              "SELECT key, value FROM "
                  + layout.table(Layout.HEADS)
                  + " WHERE key = ANY (?::bytea[])")) {
        byte[][] documents =
            moves.stream().map(move -> move.document().bytes()).toArray(byte[][]::new);
        statement.setArray(1, connection.createArrayOf("bytea", documents));
        try (ResultSet rows = statement.executeQuery()) {
          while (rows.next()) {
            DocumentId document = DocumentId.of(rows.getBytes(1));
            heads.put(document, StoreTables.heads(document, rows.getBytes(2)));
          }
        }
      }
    }
    return heads;
  }

  /**
   * Returns the session, and reopens the session if it was lost. Reopening reveals the outcome of
   * the last transaction: the database contains either the id of that transaction or the id of the
   * preceding one.
   *
   * @param number the id of the transaction that is about to be written
   * @throws StoreException if the server is unreachable, or if the database contains neither id; in
   *     the second case the store rejects all further commits
   */
  private Session session(UUID number) {
    Session known = session;
    if (known != null) {
      return known;
    }
    Session opened = reopen(number);
    UUID found = opened.lastCommit();
    session = opened;
    if (connections.isClosed()) { // the closing thread may not have seen the new session
      opened.close();
    }
    connections.checkOpen();
    if (!found.equals(lastBegun) && !found.equals(lastCommit)) {
      throw refuse(
          new StoreException(
              "the database is not in the state in which this store left it: another process"
                  + " has written to it, or the server has lost commits"));
    }
    lastCommit = found;
    return opened;
  }

  private Session reopen(UUID number) {
    try {
      return connections.patiently(() -> Session.open(connections, layout));
    } catch (AwayException e) {
      throw number.equals(lastBegun)
          ? new AwayException(
              e.getMessage() + ". This change may have been committed: check before retrying")
          : e;
    } catch (SQLException e) {
      connections.checkOpen();
      throw refuse(Session.IN_USE.equals(e.getSQLState()) ? inUse(layout) : e);
    } catch (RuntimeException e) {
      connections.checkOpen();
      throw refuse(e);
    }
  }

  /** Sends a heartbeat on the session, and relinquishes the schema if the session has ended. */
  void beat() {
    turn.lock();
    try {
      Session open = session;
      if (!connections.isClosed() && open != null && !Connections.isAlive(open.connection())) {
        StoreException unused = refuse(new SQLException("its connection to PostgreSQL is lost"));
      }
    } finally {
      turn.unlock();
    }
  }

  /** Returns the stage that {@link JdbcStore#givenUp} describes. */
  CompletionStage<String> givenUp() {
    return givenUp.minimalCompletionStage();
  }

  private StoreException refuse(Throwable cause) {
    String words =
        takesTurns
            ? "this node has given up the schema %s (%s), and a standby may have taken over"
            : "the store in schema %s is read-only because a write failed (%s): repair the"
                + " database, then open the store again";
    String message = words.formatted(layout.name(), cause.getMessage());
    StoreException reason = new StoreException(message, cause);
    failure = reason;
    abort();
    if (!connections.isClosed()) {
      LOG.error("{}", message);
      if (takesTurns) {
        connections.close(); // later reads would return another node's data
        givenUp.complete(message);
      }
    }
    return reason;
  }

  /**
   * Closes the session. Waits a limited time for a running commit; after that the commit is aborted
   * and fails.
   */
  void close() {
    if (!isTurnWithin(CLOSING_SECONDS)) {
      abort();
      return;
    }
    try {
      Session open = session;
      if (open != null) {
        open.close();
      }
    } finally {
      turn.unlock();
    }
  }

  private boolean isTurnWithin(long seconds) {
    try {
      return turn.tryLock() || turn.tryLock(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Aborts the session, even during an operation. Thread-safe. */
  private void abort() {
    Session open = session;
    if (open != null) {
      open.abort();
    }
  }
}
