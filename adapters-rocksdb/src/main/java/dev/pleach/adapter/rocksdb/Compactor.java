package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import dev.pleach.port.WallClock;
import java.time.Duration;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the store on request and automatically. While the store contains {@link Garbage}, this
 * class checks every minute whether a compaction is due. Thread-safe.
 */
final class Compactor {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  private static final Duration AFTER_FAILURE = Duration.ofHours(1);

  private final Engine engine;
  private final Writer writer;
  private final Scheduler thread;
  private final WallClock clock;
  private final Object oneAtATime = new Object();

  private Scheduler.Cancellation look = () -> {};
  private volatile boolean isLooking;
  private boolean isStopped;
  private volatile boolean isClosed;

  Compactor(Engine engine, Writer writer, Scheduler thread, WallClock clock) {
    this.engine = engine;
    this.writer = writer;
    this.thread = thread;
    this.clock = clock;
  }

  void compact() {
    if (engine.scans().isInside()) {
      throw new IllegalStateException(
          "a scan visitor cannot compact its store: compact after the scan");
    }
    synchronized (oneAtATime) {
      var unused = engine.inside(this::rewrite);
    }
  }

  private Garbage rewrite() {
    long began = clock.millis();
    writer.requireWritable();
    Garbage before = writer.garbage();
    try {
      engine.rewriter().rewriteTables();
      writer.cleared(before, began);
      engine.rewriter().dropFormerFiles();
      return before;
    } catch (RocksDBException e) {
      throw new StoreException(
          "the store in %s was not compacted: %s"
              .formatted(engine.directory(), isClosed ? "it is closed" : e.getMessage()),
          e);
    }
  }

  /**
   * Schedules a check if the store contains garbage. Called after the store is opened and after
   * each commit.
   */
  void watch() {
    if (!isLooking && !writer.garbage().isNone()) {
      lookAfter(Garbage.SOON);
    }
  }

  private synchronized void lookAfter(Duration delay) {
    if (!isStopped) {
      isLooking = true;
      look.cancel();
      look = thread.runAfter(delay, this::look);
    }
  }

  private void look() {
    try {
      Garbage garbage = writer.garbage();
      if (!garbage.isNone() && garbage.isDue(engine.rewriter().bytes(), clock.millis())) {
        compact();
      }
      isLooking = false;
      watch();
    } catch (StoreException e) {
      if (!isClosed) {
        LOG.warn("{}; retrying in an hour", e.getMessage());
        lookAfter(AFTER_FAILURE);
      }
    }
  }

  /** Disables automatic compaction. */
  synchronized void stopLooking() {
    isStopped = true;
    look.cancel();
  }

  /** Cancels a running compaction. The garbage record remains for the next start. Idempotent. */
  synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      stopLooking();
      engine.rewriter().cancel();
    }
  }
}
