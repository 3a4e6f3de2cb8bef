package dev.pleach.adapter.rocksdb;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.port.support.internal.RetryingFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts an unencrypted store to an encrypted store when the store is first opened with a key.
 * The caller must hold the directory lock.
 *
 * <p>All records are copied into {@code DIRECTORY/store.encrypting}. Renaming that directory to
 * {@code store.encrypted} marks the copy as complete. The old files are not touched before the
 * rename. After the rename, the copy replaces the old files, however often the replacement is
 * interrupted.
 */
final class EncryptionMigration {
  private static final Logger LOG = LoggerFactory.getLogger(EncryptionMigration.class);

  /** The number of bytes that are collected for one write. */
  private static final int BATCH_BYTES = 4 << 20;

  private final RocksStoreOptions options;
  private final Path directory;
  private final Path files;
  private final Path partialCopy;
  private final Path completeCopy;

  EncryptionMigration(RocksStoreOptions options, Path files) {
    this.options = options;
    this.directory = options.directory();
    this.files = files;
    this.partialCopy = directory.resolve("store.encrypting");
    this.completeCopy = directory.resolve("store.encrypted");
  }

  /**
   * Finishes an interrupted migration, and starts a migration if the options contain a key and the
   * store is unencrypted.
   */
  void runIfNeeded() {
    try {
      installCompleteCopy();
      if (options.key().isPresent() && isPlain()) {
        LOG.info("encrypting the store in {}", directory);
        copy();
        DataDirectory.force(partialCopy);
        RetryingFiles.move(partialCopy, completeCopy, StandardCopyOption.ATOMIC_MOVE);
        DataDirectory.force(directory);
        installCompleteCopy();
      }
    } catch (IOException e) {
      throw new StoreException(
          "the store in " + directory + " cannot be encrypted: " + e.getMessage(), e);
    }
  }

  /** Replaces the old files with the encrypted files if the encrypted copy is complete. */
  private void installCompleteCopy() throws IOException {
    Path encrypted = completeCopy.resolve(files.getFileName());
    if (Files.isDirectory(encrypted, LinkOption.NOFOLLOW_LINKS)) {
      RetryingFiles.delete(DurabilityMarker.file(directory)); // it refers to the old files
      deleteRecursively(files);
      RetryingFiles.move(encrypted, files, StandardCopyOption.ATOMIC_MOVE);
      DataDirectory.force(directory);
    }
    deleteRecursively(completeCopy);
  }

  private boolean isPlain() {
    if (!Files.exists(files.resolve("CURRENT"), LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    try (Options readOptions =
            new Options().setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
        RocksDB database = RocksDB.openReadOnly(readOptions, files.toString())) {
      return Optional.ofNullable(database.get(Layout.FORMAT_KEY))
          .filter(
              format ->
                  !EncryptingRecordCodec.isEncryptedFormat(
                      new String(format, StandardCharsets.US_ASCII)))
          .isPresent();
    } catch (RocksDBException e) {
      throw RocksExceptions.onOpen(directory, files, e);
    }
  }

  private void copy() throws IOException {
    deleteRecursively(partialCopy);
    RocksStoreOptions plain =
        new RocksStoreOptions(directory, options.cacheBytes(), options.writeBufferBytes());
    RocksStoreOptions encrypted =
        new RocksStoreOptions(
            partialCopy, options.cacheBytes(), options.writeBufferBytes(), options.key());
    RocksEngine from = RocksEngine.openExclusive(plain, files, () -> {});
    try {
      RocksEngine to = RocksEngine.open(encrypted);
      try {
        for (Family family : List.of(Family.BLOCKS, Family.HEADS, Family.INDEXES, Family.STATES)) {
          copy(family, from, to);
        }
      } finally {
        to.close(true);
      }
    } catch (CorruptDataException e) {
      throw new CorruptDataException(
          "the store in " + directory + " cannot be encrypted, and is unchanged: " + e.getMessage(),
          e);
    } finally {
      from.close(false);
    }
  }

  private static void copy(Family family, RocksEngine from, RocksEngine to) {
    try (WriteBatch batch = new WriteBatch()) {
      from.scan(
          family,
          new byte[0],
          new byte[0],
          () -> "a record",
          (key, value) -> {
            add(to, batch, family, key, value);
            return true;
          });
      to.write(batch);
    } catch (RocksDBException e) {
      throw writeFailure(e);
    }
  }

  private static void add(
      RocksEngine to, WriteBatch batch, Family family, byte[] key, byte[] value) {
    try {
      to.put(batch, family, key, Optional.of(value));
      if (batch.getDataSize() > BATCH_BYTES) {
        to.write(batch);
        batch.clear();
      }
    } catch (RocksDBException e) {
      throw writeFailure(e);
    }
  }

  private static StoreException writeFailure(RocksDBException e) {
    return new StoreException(
        "the store cannot be encrypted, and is unchanged; encryption needs disk space"
            + " for a second copy: "
            + e.getMessage(),
        e);
  }

  /** Deletes a directory recursively, if the directory exists. */
  static void deleteRecursively(Path tree) throws IOException {
    if (!Files.exists(tree, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (Stream<Path> found = Files.walk(tree)) {
      RetryingFiles.deleteAll(found.sorted(Comparator.reverseOrder()).toList());
    }
  }
}
