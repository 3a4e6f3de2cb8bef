package dev.pleach.adapter.rocksdb;

import dev.pleach.port.StoreKey;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The location, off-heap memory limits and encryption key of a RocksDB store.
 *
 * @param directory the data directory; created with owner-only permissions if it does not exist
 * @param cacheBytes the size limit of the cache, which contains data read from disk, its indexes
 *     and filters, and data that is not yet written to table files
 * @param writeBufferBytes the amount of data that is buffered in memory before it is written to
 *     table files; part of {@code cacheBytes}. The write-ahead log that is replayed at startup is
 *     limited to four times this amount
 * @param key the key that encrypts the data written to disk, or empty for no encryption
 */
public record RocksStoreOptions(
    Path directory, long cacheBytes, long writeBufferBytes, Optional<StoreKey> key) {
  private static final long MIB = 1 << 20;
  private static final long CACHE_BYTES = 96 * MIB;
  private static final long WRITE_BUFFER_BYTES = 32 * MIB;

  /** Validates the memory limits. */
  public RocksStoreOptions {
    if (writeBufferBytes < MIB || cacheBytes < 2 * writeBufferBytes) {
      throw new IllegalArgumentException(
          ("the write buffer needs at least 1 MiB and the cache at least twice the write"
                  + " buffer, got %s and %s bytes")
              .formatted(writeBufferBytes, cacheBytes));
    }
  }

  /** Creates options for an unencrypted store. */
  public RocksStoreOptions(Path directory, long cacheBytes, long writeBufferBytes) {
    this(directory, cacheBytes, writeBufferBytes, Optional.empty());
  }

  /**
   * Returns a copy of these options with an encryption key. An existing unencrypted store is
   * encrypted when it is opened, which temporarily doubles its disk usage.
   */
  public RocksStoreOptions withKey(StoreKey secret) {
    return new RocksStoreOptions(directory, cacheBytes, writeBufferBytes, Optional.of(secret));
  }

  /** Returns the default options: a cache of 96 MiB, of which 32 MiB are the write buffer. */
  public static RocksStoreOptions of(Path directory) {
    return new RocksStoreOptions(directory, CACHE_BYTES, WRITE_BUFFER_BYTES);
  }
}
