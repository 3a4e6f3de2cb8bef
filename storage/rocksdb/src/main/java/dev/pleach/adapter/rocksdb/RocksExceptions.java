package dev.pleach.adapter.rocksdb;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB exceptions into store exceptions. */
final class RocksExceptions {
  /** The minimum free disk space that RocksDB needs to start. */
  private static final long MIN_FREE_BYTES = 1 << 20;

  private RocksExceptions() {}

  /**
   * Returns the exception that explains why a data directory cannot be opened. {@code files} is the
   * directory of the RocksDB files.
   */
  static StoreException onOpen(Path directory, Path files, RocksDBException e) {
    if (isCorruption(e)) {
      return new CorruptDataException(
          ("the store in %s is corrupt (%s): restore a backup, or move the directory away"
                  + " and sync a new store from peers")
              .formatted(directory, e.getMessage()),
          e);
    }
    if (hasUnknownFamily(files)) {
      return new StoreException(
          "the store in " + directory + " was written by a later version: use that version", e);
    }
    String remedy = isFull(directory) ? "its disk is full, free some space: " : "";
    return new StoreException(
        "cannot open the store in " + directory + ": " + remedy + e.getMessage(), e);
  }

  private static boolean isFull(Path directory) {
    try {
      return Files.getFileStore(directory).getUsableSpace() < MIN_FREE_BYTES;
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean hasUnknownFamily(Path files) {
    List<byte[]> known = Arrays.stream(Family.values()).map(Family::bytes).toList();
    try (Options options = new Options()) {
      return RocksDB.listColumnFamilies(options, files.toString()).stream()
          .anyMatch(name -> known.stream().noneMatch(knownName -> Arrays.equals(knownName, name)));
    } catch (RocksDBException _) {
      return false;
    }
  }

  static StoreException onRead(String description, RocksDBException e) {
    return isCorruption(e)
        ? new CorruptDataException(description + " is corrupt on disk: " + e.getMessage(), e)
        : new StoreException(description + " cannot be read: " + e.getMessage(), e);
  }

  /** RocksDB has no status code for a failed rename, and uses this text only on Windows. */
  static boolean isFailedRenameOnWindows(RocksDBException e) {
    return String.valueOf(e.getMessage()).contains("Failed to rename: ");
  }

  static boolean isCorruption(RocksDBException e) {
    return e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
  }
}
