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
import dev.pleach.port.support.StoreTables;
import java.sql.Connection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;

/**
 * A store in a schema of a PostgreSQL database, version 11 or newer. Several processes keep their
 * data in one database, each in a schema of its own, which one store at a time may hold.
 *
 * <p>A commit returns once the server has forced it to disk.
 *
 * <p><b>When the connection is lost</b>, as by a restart of the server, calls wait for it, up to a
 * minute after it went; from then on they fail at once, until it answers again. Then all goes on by
 * itself. {@link #trouble} says meanwhile how it stands.
 *
 * <p>Of a transaction whose end nobody heard the database itself tells what became of it: each
 * writes a number drawn for it alone into the table {@code store}, and whoever holds the lock on
 * the schema again knows that the former session has ended. If the number is there, the commit is
 * acknowledged, or if its caller waits no longer, it is there all the same; if that of the
 * transaction before is there, nothing of it was written, and heads are compared anew. If neither
 * is there, another process was here, or the server has lost what it had acknowledged: from then on
 * every commit throws, as it does after any other failure of the server, until the store is opened
 * again. A scan that is cut off throws, since its moment is gone.
 *
 * <p>The lock belongs to a session of the server: a pooler between the two must keep sessions apart
 * (in PgBouncer {@code pool_mode = session}). Layout of the tables: {@link Layout}.
 */
public final class JdbcStore implements Store {
  private final Connections connections;
  private final Writer writer;
  private final Reader reader;
  private final StoreTables<String> tables;

  private JdbcStore(Connections connections, Layout layout, Optional<Standby> standby) {
    this.connections = connections;
    this.writer = Writer.open(connections, layout, standby);
    this.reader = new Reader(connections, layout);
    this.tables = new StoreTables<>(reader, Layout.HEADS, Layout.INDEXES, Layout.STATES);
  }

  /**
   * Opens the store in a schema, making it if it is not there.
   *
   * @param database gives connections to PostgreSQL; the store changes their settings and keeps
   *     some of them open, so that a pool has no use here
   * @param schema 1 to 63 lower-case letters, digits and underscores, no digit first
   * @throws StoreInUseException if another store, of this process or another, holds the schema
   * @throws StoreException if the database cannot be used; the message names the remedy
   */
  public static JdbcStore open(DataSource database, String schema) {
    return open(database::getConnection, schema, Connections.PATIENCE_SECONDS);
  }

  /**
   * As {@link #open(DataSource, String)}, with the user and the password that the URL, the
   * environment variable {@code PGPASSWORD} or the file {@code ~/.pgpass} names.
   *
   * @param url such as {@code jdbc:postgresql://localhost/pleach?user=alice}
   */
  public static JdbcStore open(String url, String schema) {
    return open(new ServerUrl(url, Optional.empty()), schema, Connections.PATIENCE_SECONDS);
  }

  /** Opens a store that waits as long for a server that went away. */
  static JdbcStore open(
      Connections.Attempt<Connection> source, String schema, long patienceSeconds) {
    return new JdbcStore(
        new Connections(source, patienceSeconds), new Layout(schema), Optional.empty());
  }

  /** Opens a store once no other holds the schema. */
  static JdbcStore await(Connections.Attempt<Connection> source, String schema, Standby standby) {
    Connections connections = new Connections(source, Connections.PATIENCE_SECONDS);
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
    return connections.isClosed() ? Optional.empty() : connections.trouble();
  }

  /**
   * Completes only for a store that {@link JdbcStoreProvider} has opened as a standby: when the
   * connection that holds its lock is lost, or a write fails.
   */
  @Override
  public CompletionStage<String> givenUp() {
    return writer.givenUp();
  }

  /**
   * Runs {@code VACUUM}: the room of deleted rows is used again, and given back where it lies at
   * the end of a table. Their bytes may stay in the server's files until they are overwritten.
   */
  @Override
  public void compact() {
    reader.vacuum();
  }

  /** Returns what the tables and their indexes take; empty while the server is away. */
  @Override
  public OptionalLong bytes() {
    return trouble().isPresent() ? OptionalLong.empty() : OptionalLong.of(reader.bytes());
  }

  /**
   * Waits for the running commit, a second at most: then it is cut off and throws. Reads that run
   * go on to their end.
   */
  @Override
  public void close() {
    connections.close();
    writer.close();
  }
}
