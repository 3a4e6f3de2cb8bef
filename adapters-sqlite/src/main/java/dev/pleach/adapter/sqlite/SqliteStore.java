package dev.pleach.adapter.sqlite;

import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.support.StoreTables;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store in one SQLite file, which one store at a time may hold.
 *
 * <p>A commit returns once it is forced to disk, in the write-ahead log {@code FILE-wal}. About a
 * second after the last commit, after {@link #close} and at an orderly exit, the file is whole by
 * itself. Other processes may copy it then; this one uses {@link #copyTo}, since to close a file
 * that one has opened a second time ends one's locks on it. {@code FILE-lock} is empty, and stays.
 *
 * <p>After a failed write every commit throws, until the store is opened again. Nothing is
 * encrypted.
 */
public final class SqliteStore implements Store {
  private static final Logger LOG = LoggerFactory.getLogger(SqliteStore.class);

  private final Path file;
  private final StoreLock lock;
  private final Sessions sessions;
  private final Writer writer;
  private final Upkeep upkeep;
  private final StoreTables<Table> tables;
  private final BlockStore blocks;

  private SqliteStore(Path file, StoreLock lock, Sessions sessions, Upkeep.Pace pace) {
    this.file = file;
    this.lock = lock;
    this.sessions = sessions;
    this.writer = new Writer(file, sessions);
    this.tables = new StoreTables<>(new Rows(sessions), Table.HEADS, Table.INDEXES, Table.STATES);
    this.blocks = new SqliteBlocks(sessions);
    this.upkeep = Upkeep.start(sessions, writer, pace);
  }

  /**
   * Opens the store in a file. If that or its folder is missing, it is made for its owner only.
   *
   * @param file on a local disk
   * @throws StoreInUseException if another store, of this process or another, holds the file
   * @throws CorruptDataException if the file is cut short or damaged
   * @throws StoreException if it is no store, that of a newer version, or cannot be used; the
   *     message names the remedy
   */
  public static SqliteStore open(Path file) {
    return open(file, Upkeep.Pace.USUAL);
  }

  static SqliteStore open(Path file, Upkeep.Pace pace) {
    Natives.load();
    try {
      Path real = Disk.place(file);
      StoreLock lock = StoreLock.take(real);
      try {
        StoreFile.prepare(real);
        return new SqliteStore(real, lock, Sessions.open(real), pace);
      } catch (IOException | SQLException | RuntimeException | Error e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw new StoreException(
          "the store " + file + " cannot be opened (" + e + "): name a file that you may write", e);
    } catch (SQLException e) {
      throw Failures.of(file, "it cannot be opened", e);
    }
  }

  @Override
  public CommitResult commit(Batch batch) {
    CommitResult result = writer.commit(batch);
    upkeep.noteWrite();
    return result;
  }

  @Override
  public BlockStore blocks() {
    return blocks;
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

  /**
   * Writes the store as it is at one moment into a new file, which {@link #open} takes. Others may
   * read and commit meanwhile. The copy holds nothing that was deleted, is for its owner only, and
   * gets its name once it is whole and on disk.
   *
   * @throws StoreException if there is a file of that name, or the copy cannot be written
   */
  public void copyTo(Path target) {
    sessions.use(
        () -> "it cannot be copied to " + target,
        session -> {
          try {
            StoreFile.copy(session, target);
            return true;
          } catch (FileAlreadyExistsException e) {
            throw new StoreException(target + " is there already: name a new file for the copy", e);
          } catch (IOException e) {
            throw new SQLException(e.toString(), e);
          }
        });
  }

  /**
   * Writes the file anew. Reads go on meanwhile, and commits wait. It needs free room of what the
   * store takes, beside the file and again in the system's folder for temporary files.
   */
  @Override
  public void compact() {
    try {
      writer.vacuum();
      while (!writer.checkpoint()) {
        Thread.sleep(10); // SQLite tells nobody when a scan ends
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException("compacting " + file + " was interrupted: compact again", e);
    } finally {
      upkeep.noteWrite();
    }
  }

  /** Returns what the file and its log take. */
  @Override
  public OptionalLong bytes() {
    sessions.requireOpen();
    return OptionalLong.of(file.toFile().length() + Log.of(file).toFile().length());
  }

  /** Returns what the pages take that are in use. */
  @Override
  public OptionalLong liveBytes() {
    return OptionalLong.of(
        sessions.use(
            () -> "its size cannot be read", session -> session.number(Layout.LIVE_BYTES)));
  }

  /** Waits for the calls that run, and leaves everything in the one file. */
  @Override
  public synchronized void close() {
    upkeep.stop();
    if (sessions.close()) {
      if (Log.of(file).toFile().length() > 0) {
        LOG.warn("{} is not whole without {}: keep them together", file, Log.of(file));
      }
      lock.close();
    }
  }
}
