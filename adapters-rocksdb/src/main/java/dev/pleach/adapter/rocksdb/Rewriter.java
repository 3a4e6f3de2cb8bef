package dev.pleach.adapter.rocksdb;

import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the files of the database anew without what was deleted, while others read and write.
 * Called inside the {@link Gate}, by one thread at a time.
 */
final class Rewriter {
  private static final Logger LOG = LoggerFactory.getLogger(Rewriter.class);

  /** Left to those who commit meanwhile. */
  private static final long SPARE_BYTES = 8 << 20;

  private final RocksDB database;
  private final List<ColumnFamilyHandle> handles;
  private final Path files;
  private final Scans scans;
  private final CompactRangeOptions anew;

  Rewriter(RocksDB database, List<ColumnFamilyHandle> handles, Scans scans, Natives natives) {
    this.database = database;
    this.handles = handles;
    this.files = Path.of(database.getName());
    this.scans = scans;
    this.anew =
        natives
            .add(new CompactRangeOptions())
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForce)
            .setCanceled(false);
  }

  /** Ends the rewriting that runs, and every later one; for any thread, before the gate closes. */
  void cancel() {
    anew.setCanceled(true);
  }

  /** Moves the log into tables, and writes all tables anew. */
  void rewriteTables() throws RocksDBException {
    requireRoom();
    scans.awaitRunning(); // what their snapshots see would be written again
    flush(handles);
    for (ColumnFamilyHandle family : handles) {
      database.compactRange(family, null, null, anew);
    }
  }

  /** A table that finds no room makes the database read-only. */
  private void requireRoom() throws RocksDBException {
    long tables = 0;
    for (ColumnFamilyHandle family : handles) {
      tables = Math.max(tables, database.getLongProperty(family, "rocksdb.total-sst-files-size"));
    }
    long logs = database.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
    long needed = Math.min(tables + logs, 2 * Tuning.MERGED_BYTES_MAX) + logs + SPARE_BYTES;
    long usable = files.toFile().getUsableSpace();
    if (usable < needed) {
      throw new StoreException(
          "compacting the store in %s needs %s MB for a moment, and its disk has %s MB: make room"
              .formatted(files.getParent(), (needed >> 20) + 1, usable >> 20));
    }
  }

  /**
   * Deletes what else knows keys of the former tables. Something was written to the default family
   * since those went: its table has the manifest written anew ({@link Tuning}), with the first and
   * last keys of the present tables alone.
   */
  void dropFormerFiles() throws RocksDBException {
    flush(List.of(handles.get(Family.DEFAULT.ordinal())));
    scans.awaitRunning(); // they hold former tables open
    var unused = database.getSortedWalFiles(); // waits for files that are being deleted
    database.disableFileDeletions();
    database.enableFileDeletions(); // deletes all that nobody needs, at once
    list().stream()
        .filter(file -> file.getFileName().toString().startsWith("LOG"))
        .forEach(Rewriter::empty);
    try {
      DataDirectory.force(files);
    } catch (IOException e) {
      throw new StoreException(files + " cannot be forced to disk: " + e.getMessage(), e);
    }
  }

  /** Warnings of the engine may quote keys. It holds the newest file open. */
  private static void empty(Path diary) {
    try {
      if (diary.getFileName().toString().equals("LOG")) {
        Files.write(diary, new byte[0]);
      } else {
        Files.deleteIfExists(diary);
      }
    } catch (IOException e) {
      LOG.debug("{} stays as it is: {}", diary, e.getMessage());
    }
  }

  private void flush(List<ColumnFamilyHandle> families) throws RocksDBException {
    try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
      database.flush(waiting, families);
    }
  }

  /** Returns the length of all files; for any thread. */
  long bytes() {
    return list().stream().mapToLong(file -> file.toFile().length()).sum();
  }

  /** Returns what records take in tables and memory; the log holds many of them once more. */
  long bytesOfRecords() {
    try {
      return database.getAggregatedLongProperty("rocksdb.live-sst-files-size")
          + database.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
    } catch (RocksDBException e) {
      throw Failures.onRead("the size of the store", e);
    }
  }

  private List<Path> list() {
    try (Stream<Path> found = Files.list(files)) {
      return found.toList();
    } catch (IOException e) {
      throw new StoreException(files + " cannot be read: " + e.getMessage(), e);
    }
  }
}
