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
 * Writes over the one {@link Session} that holds the lock: so what it reads stays as it is until it
 * writes. One batch at a time.
 */
final class Writer {
  private static final Logger LOG = LoggerFactory.getLogger(Writer.class);

  private static final String PASSWORD_REMEDY =
      "; the password is that of the environment variable PGPASSWORD or of the file ~/.pgpass";

  /** For what is being written when the store closes. */
  private static final long CLOSING_SECONDS = 1;

  private final Connections connections;
  private final Layout layout;

  /** Fair, since whoever commits on and on would keep the others out. */
  private final Lock turn = new ReentrantLock(true);

  private UUID lastCommit;

  /** The number of the last transaction that was begun, whatever became of it. */
  private UUID lastBegun;

  /** Null while the connection is lost. */
  private volatile @Nullable Session session;

  private @Nullable StoreException failure;

  /** Whether standbys wait for the lock: then a session that is lost is not opened again. */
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
   * Takes the lock on the schema.
   *
   * @param standby if present, it waits for the lock
   * @throws StoreInUseException if another store holds it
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
            + ": give each a schema of its own, or let this one wait by the setting standby=true. If"
            + " its machine has just died, try again in half a minute");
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
      if (lastCommit.equals(number)) { // only its answer was lost
        return new CommitResult.Committed();
      }
      try {
        return write(open.connection(), batch, number);
      } catch (SQLException e) {
        if (takesTurns && lastBegun.equals(number)) {
          throw new StoreException(
              refuse(e).getMessage() + ". This change may be there: look first", e);
        }
        lose(open, e, began);
      } catch (CorruptDataException e) { // in the heads: nothing was written
        throw e;
      } catch (RuntimeException | Error e) { // out of memory, say: the session may be in the middle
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

  /** Goes on only if it was the way to the server that failed. */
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
   * Returns the session. One that was lost is opened anew, which shows what became of the last
   * transaction: its number is in the database, or that of the one before it.
   *
   * @param number of the transaction that is to be written
   * @throws StoreException if the server is away, or neither number is there; in the second case
   *     the store refuses everything from then on
   */
  private Session session(UUID number) {
    Session known = session;
    if (known != null) {
      return known;
    }
    Session opened = reopen(number);
    UUID found = opened.lastCommit();
    session = opened;
    if (connections.isClosed()) { // whoever closed may not have seen this one
      opened.close();
    }
    connections.checkOpen();
    if (!found.equals(lastBegun) && !found.equals(lastCommit)) {
      throw refuse(
          new StoreException(
              "the database is not as this store left it: another process was here meanwhile, or"
                  + " the server has lost commits"));
    }
    lastCommit = found;
    return opened;
  }

  private Session reopen(UUID number) {
    try {
      return connections.patiently(() -> Session.open(connections, layout));
    } catch (AwayException e) {
      throw number.equals(lastBegun)
          ? new AwayException(e.getMessage() + ". This change may be there then: look first")
          : e;
    } catch (SQLException e) {
      connections.checkOpen();
      throw refuse(Session.IN_USE.equals(e.getSQLState()) ? inUse(layout) : e);
    } catch (RuntimeException e) {
      connections.checkOpen();
      throw refuse(e);
    }
  }

  /** Lets the server hear of the session, and gives up if that has ended. */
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

  /** See {@link JdbcStore#givenUp}. */
  CompletionStage<String> givenUp() {
    return givenUp.minimalCompletionStage();
  }

  private StoreException refuse(Throwable cause) {
    String words =
        takesTurns
            ? "this node has given up the schema %s (%s), and a standby may have taken over"
            : "the store in schema %s is read-only since a write failed (%s): mend the"
                + " database, then open the store again";
    String message = words.formatted(layout.name(), cause.getMessage());
    StoreException reason = new StoreException(message, cause);
    failure = reason;
    abort();
    if (!connections.isClosed()) {
      LOG.error("{}", message);
      if (takesTurns) {
        connections.close(); // what it read from now on would be another node's
        givenUp.complete(message);
      }
    }
    return reason;
  }

  /** Waits for the running commit, but not for ever: then it is cut off, and fails. */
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

  /** Ends the session in the middle of whatever it does; for any thread. */
  private void abort() {
    Session open = session;
    if (open != null) {
      open.abort();
    }
  }
}
