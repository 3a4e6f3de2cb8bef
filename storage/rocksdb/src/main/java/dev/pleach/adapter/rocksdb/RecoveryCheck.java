package dev.pleach.adapter.rocksdb;

import dev.pleach.port.CorruptDataException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that recovery after a crash or a power failure will not lose acknowledged writes. The
 * check runs before RocksDB opens the store for writing, because RocksDB then replays the
 * write-ahead log up to the first invalid record and discards the rest.
 *
 * <p>Only the last record can be unacknowledged. That record may be truncated, or may contain zero
 * pages that the disk had not yet written. Therefore no intact record may follow the first invalid
 * one, and the recovered records must reach the sequence number in the {@link DurabilityMarker}. A
 * store that fails the check is left unchanged.
 */
final class RecoveryCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryCheck.class);

  private final Path directory;
  private final Path files;

  RecoveryCheck(Path directory, Path files) {
    this.directory = directory;
    this.files = files;
  }

  /**
   * Verifies, as far as possible, that all acknowledged writes can be recovered. The check also
   * passes if the user has deleted the durability marker to continue without the lost writes.
   *
   * @throws CorruptDataException if acknowledged writes are lost
   */
  void check(DurabilityMarker durabilityMarker) throws RocksDBException {
    boolean isNew = !Files.exists(files.resolve("CURRENT"), LinkOption.NOFOLLOW_LINKS);
    long recoverable = isNew ? 0 : lastSequence(WALRecoveryMode.PointInTimeRecovery);
    long lastAfterGaps = isNew ? 0 : lastSequence(WALRecoveryMode.SkipAnyCorruptedRecords);
    OptionalLong acknowledged = durabilityMarker.acknowledged();
    long expected = Math.max(lastAfterGaps, acknowledged.orElse(0));
    if (recoverable >= expected) {
      return;
    }
    String lossMessage =
        "the store in %s has lost acknowledged writes after record %s of %s"
            .formatted(directory, recoverable, expected);
    if (acknowledged.isPresent()) {
      throw new CorruptDataException(
          lossMessage
              + ": restore a backup, or delete "
              + durabilityMarker.file()
              + " to continue with the remaining data; peers restore the lost data that they have");
    }
    LOG.warn("{}, and continues with the remaining data", lossMessage);
  }

  /**
   * Returns the last sequence number that the given mode recovers. This replays the write-ahead log
   * but retains almost none of it, because only one column family with one record is opened.
   */
  private long lastSequence(WALRecoveryMode mode) throws RocksDBException {
    try (Options options = new Options().setWalRecoveryMode(mode);
        RocksDB database = RocksDB.openReadOnly(options, files.toString())) {
      return database.getLatestSequenceNumber();
    }
  }
}
