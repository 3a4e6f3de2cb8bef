package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;

/** Opens durable stores that are backed by RocksDB. */
public final class RocksStores {
  private RocksStores() {}

  /**
   * Opens the store in a data directory, and creates the directory and the store if necessary.
   *
   * <p>The files are in {@code DIRECTORY/store}, which only one store can have open at a time.
   * After a crash, opening recovers every acknowledged batch. An unacknowledged batch is recovered
   * either completely or not at all.
   *
   * @throws StoreInUseException if another process, or another store in this process, has the
   *     directory open
   * @throws StoreException if the directory cannot be used, or the files are corrupt or have a
   *     later format; the message names the directory and the remedy
   */
  public static Store open(RocksStoreOptions options) {
    return new RocksStore(RocksEngine.open(options));
  }

  /**
   * Opens a snapshot of the current contents of a data directory. This also works while another
   * process writes to the directory, and on a read-only disk. The directory is not modified: writes
   * to the returned store are discarded when the store is closed.
   *
   * <p>The snapshot needs space in the system's temporary directory for a copy of the write-ahead
   * log, which is at most four times the write buffer.
   *
   * @throws StoreException if the directory contains no store, or the store cannot be read
   */
  public static Store openSnapshot(RocksStoreOptions options) {
    RocksStore store = new RocksStore(RocksEngine.openSnapshot(options));
    store.disableAutoCompaction(); // compaction would copy all tables to the temp directory
    return store;
  }
}
