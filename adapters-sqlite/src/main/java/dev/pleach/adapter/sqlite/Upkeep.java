package dev.pleach.adapter.sqlite;

import dev.pleach.port.StoreException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checkpoints and compacts the store in the background while there are no writes. Apps are usually
 * killed rather than closed, so the write-ahead log is checkpointed soon after the last write.
 * Compaction follows later if it is due.
 *
 * <p>SQLite overwrites deleted rows, but not the stale copies that a row leaves when it moves from
 * one page to another. Only compaction removes those copies.
 */
final class Upkeep {
  private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);

  /**
   * The query that decides whether compaction is due: a tenth of the pages are free, or the time at
   * which blocks were dropped is six hours in the past or, after a clock change, in the future.
   * Commits wait for a compaction, so a compaction that would take more than seconds never starts
   * automatically.
   */
  private static final String IS_COMPACTION_DUE =
      "SELECT (freelist_count * 10 > page_count OR abs(unixepoch() - dropped_at) > 6 * 3600)"
          + " AND (page_count - freelist_count) * page_size < 100000000"
          + " FROM store, pragma_page_count, pragma_freelist_count, pragma_page_size";

  /**
   * The idle times after the last write at which the log is checkpointed and the need for
   * compaction is checked.
   */
  record Pace(long checkpointMillis, long compactionMillis) {
    static final Pace USUAL = new Pace(1_000, 60_000);
  }

  private final Sessions sessions;
  private final Writer writer;
  private final Pace pace;
  private final Thread atExit = new Thread(this::beforeExit, "pleach-sqlite-exit");

  private long quietSinceNanos = System.nanoTime();
  private boolean hasLog = true;
  private boolean isStopped;

  private Upkeep(Sessions sessions, Writer writer, Pace pace) {
    this.sessions = sessions;
    this.writer = writer;
    this.pace = pace;
  }

  static Upkeep start(Sessions sessions, Writer writer, Pace pace) {
    Upkeep upkeep = new Upkeep(sessions, writer, pace);
    Thread thread = new Thread(upkeep::run, "pleach-sqlite-upkeep");
    thread.setDaemon(true);
    thread.start();
    upkeep.hook(Runtime.getRuntime()::addShutdownHook);
    return upkeep;
  }

  synchronized void noteWrite() {
    quietSinceNanos = System.nanoTime();
    if (!hasLog) {
      hasLog = true;
      notifyAll();
    }
  }

  synchronized void stop() {
    isStopped = true;
    notifyAll();
    hook(Runtime.getRuntime()::removeShutdownHook);
  }

  private void hook(Consumer<Thread> change) {
    try {
      change.accept(atExit);
    } catch (IllegalStateException e) {
      LOG.debug("the process is already exiting");
    }
  }

  /**
   * Checkpoints the log at exit. Programs may not close the store, and short-lived programs are
   * never idle for a second.
   */
  private void beforeExit() {
    try {
      boolean unused = writer.checkpoint();
    } catch (StoreException e) {
      LOG.debug("the write-ahead log was not checkpointed: {}", e.toString());
    }
  }

  private void run() {
    boolean mayCompact = true;
    try {
      for (Chore chore = next(); chore != Chore.STOP; chore = next()) {
        if (chore == Chore.CHECKPOINT) {
          if (!writer.checkpoint()) {
            noteWrite();
          }
        } else if (mayCompact) {
          mayCompact = compactIfDue();
        }
      }
    } catch (InterruptedException | StoreException e) {
      LOG.debug("background checkpointing stopped: {}", e.toString()); // closed, or read-only
    }
  }

  /**
   * Compacts the store if compaction is due. Returns false after a failure, because repeated
   * attempts would fill a disk that is low on space.
   */
  private boolean compactIfDue() {
    try {
      if (sessions.use(
              () -> "its size cannot be read", session -> session.number(IS_COMPACTION_DUE))
          != 0) {
        noteWrite();
        writer.vacuum();
      }
      return true;
    } catch (StoreException e) {
      sessions.requireOpen();
      LOG.warn("{}", e.getMessage());
      return false;
    }
  }

  private enum Chore {
    CHECKPOINT,
    COMPACT,
    STOP
  }

  private synchronized Chore next() throws InterruptedException {
    while (!isStopped) {
      long quietMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - quietSinceNanos);
      long leftMillis = (hasLog ? pace.checkpointMillis() : pace.compactionMillis()) - quietMillis;
      if (leftMillis <= 0) {
        Chore chore = hasLog ? Chore.CHECKPOINT : Chore.COMPACT;
        hasLog = false;
        quietSinceNanos = System.nanoTime();
        return chore;
      }
      wait(leftMillis);
    }
    return Chore.STOP;
  }
}
