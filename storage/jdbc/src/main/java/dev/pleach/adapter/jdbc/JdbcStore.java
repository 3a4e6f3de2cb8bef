package dev.pleach.adapter.jdbc;

import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.support.internal.StoreTables;
import java.sql.Connection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;

/**
 * Stores data in one schema of a PostgreSQL database, version 11 or newer. Several processes can
 * share a database if each uses its own schema. Only one store at a time can have a schema open.
 *
 * <p>A commit returns after the server has forced the commit to disk, and after the server's
 * synchronous replicas have the commit. Opening the store also waits for those replicas, for up to
 * a minute, unless the session cannot write. A commit succeeds only if no other process has
 * committed since this store's last commit; otherwise the store {@linkplain #givenUp gives up the
 * schema}.
 *
 * <p><b>When the connection is lost</b>, for example because the server restarts, calls wait for
 * the server for up to a minute from the start of the outage. After that, calls fail immediately
 * until the server responds again. The store then resumes automatically. During the outage, {@link
 * #trouble} describes the problem.
 *
 * <p>If the response to a transaction is lost, the store determines the outcome from the database.
 * Each transaction writes a unique random id into the table {@code store}. After the store has
 * reacquired the lock on the schema, the previous session is known to have ended, and the store
 * reads that id:
 *
 * <ul>
 *   <li>If the table has the id of the in-doubt transaction, the store waits for the synchronous
 *       replicas, and then acknowledges the commit. If the caller has stopped waiting, the commit
 *       is still stored.
 *   <li>If the table has the id of the preceding transaction, nothing was written, and the store
 *       compares the heads again.
 *   <li>If the table has neither id, another process has used the schema, or the server has lost
 *       acknowledged commits. The store then {@linkplain #givenUp gives up the schema}, and every
 *       call throws until the store is reopened.
 * </ul>
 *
 * <p>Reads wait for that outcome. Every new connection is checked for these ids before its first
 * read. A heartbeat detects a lost connection while the store is idle.
 *
 * <p>A scan that loses its connection throws, because its snapshot no longer exists.
 *
 * <p>The lock belongs to a server session, so a connection pooler between the store and the server
 * must give each client its own session (in PgBouncer, {@code pool_mode = session}). Opening the
 * store fails if the store detects a shared session. {@link Layout} describes the tables.
 */
public final class JdbcStore implements Store {
  private final ConnectionPool connections;
  private final BatchWriter writer;
  private final RowReader reader;
  private final StoreTables<String> tables;

  private JdbcStore(ConnectionPool connections, Layout layout, Optional<Standby> standby) {
    this.connections = connections;
    this.writer = BatchWriter.open(connections, layout, standby);
    this.reader = new RowReader(connections, layout, writer::awaitInDoubtCommit);
    this.tables = new StoreTables<>(reader, Layout.HEADS, Layout.INDEXES, Layout.STATES);
  }

  /**
   * Opens the store in a schema, and creates the schema if necessary.
   *
   * @param database the source of connections to PostgreSQL. The store changes the settings of the
   *     connections and keeps some of them open, so a connection pool brings no benefit
   * @param schema 1 to 63 lower-case letters, digits and underscores, not starting with a digit
   * @throws StoreInUseException if another store, in this process or another, has the schema open
   * @throws StoreException if the database cannot be used; the message names the remedy
   */
  public static JdbcStore open(DataSource database, String schema) {
    return open(database::getConnection, schema, ConnectionPool.RECONNECT_TIMEOUT_SECONDS);
  }

  /**
   * Opens the store like {@link #open(DataSource, String)}, but connects to a URL. The user and the
   * password come from the URL, the environment variable {@code PGPASSWORD} or the file {@code
   * ~/.pgpass}.
   *
   * @param url a JDBC URL such as {@code jdbc:postgresql://localhost/pleach?user=alice}
   */
  public static JdbcStore open(String url, String schema) {
    return open(
        new UrlConnectionSource(url, Optional.empty()),
        schema,
        ConnectionPool.RECONNECT_TIMEOUT_SECONDS);
  }

  /** Opens a store that waits up to the given time for an unreachable server. */
  static JdbcStore open(
      ConnectionPool.Attempt<Connection> source, String schema, long reconnectTimeoutSeconds) {
    return new JdbcStore(
        new ConnectionPool(source, reconnectTimeoutSeconds), new Layout(schema), Optional.empty());
  }

  /** Waits until no other store has the schema open, and then opens the store. */
  static JdbcStore openAsStandby(
      ConnectionPool.Attempt<Connection> source, String schema, Standby standby) {
    ConnectionPool connections =
        new ConnectionPool(source, ConnectionPool.RECONNECT_TIMEOUT_SECONDS);
    return new JdbcStore(connections, new Layout(schema), Optional.of(standby));
  }

  @Override
  public CommitResult commit(Batch batch) {
    return writer.commit(batch);
  }

  @Override
  public BlockStore blocks() {
    return new JdbcBlocks(reader);
  }

  @Override
  public HeadStore heads() {
    return tables;
  }

  @Override
  public IndexStore indexes() {
    return tables;
  }

  @Override
  public StateStore states() {
    return tables;
  }

  @Override
  public Optional<String> trouble() {
    return connections.isClosed() ? Optional.empty() : connections.outageMessage();
  }

  /**
   * Returns a stage that completes when the store relinquishes its schema. Every store does so if
   * the schema lacks the store's last commit, or if the lock cannot be reacquired. A store that
   * {@link JdbcStoreProvider} opened as a standby also does so when the connection that holds its
   * lock is lost or a write fails.
   */
  @Override
  public CompletionStage<String> givenUp() {
    return writer.givenUp();
  }

  /**
   * Runs {@code VACUUM}. The space of deleted rows becomes reusable, and is returned to the
   * operating system if the space is at the end of a table. The bytes of deleted rows may remain in
   * the server's files until they are overwritten.
   */
  @Override
  public void compact() {
    reader.vacuum();
  }

  /**
   * Returns the disk space used by the tables and their indexes, or empty while the server is
   * unreachable.
   */
  @Override
  public OptionalLong bytes() {
    return trouble().isPresent() ? OptionalLong.empty() : OptionalLong.of(reader.bytes());
  }

  /**
   * Closes the store. Waits at most one second for a running commit; after that the commit is
   * aborted and throws. Running reads continue until they finish.
   */
  @Override
  public void close() {
    connections.close();
    writer.close();
  }
}
