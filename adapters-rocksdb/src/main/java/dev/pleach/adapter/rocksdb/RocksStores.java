package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;

/** Opens durable stores. */
public final class RocksStores {
  private RocksStores() {}

  /**
   * Opens the store of a data directory, making both if they are not there.
   *
   * <p>The files lie in {@code DIRECTORY/store}, which only one store may hold at a time. What a
   * crashed process left is recovered: every acknowledged batch is there, and of one that was not
   * acknowledged all or nothing.
   *
   * @throws StoreInUseException if another process, or another store of this one, holds the
   *     directory
   * @throws StoreException if the directory cannot be used, the files are damaged, or they are of a
   *     later format; the message names the directory and the remedy
   */
  public static Store open(RocksStoreOptions options) {
    return new RocksStore(Engine.open(options));
  }

  /**
   * Opens what a data directory holds at this moment, also while another process writes there, or
   * on a disk that is only read. The directory stays as it is: what is written to this store goes
   * away with it.
   *
   * <p>Takes some room where the system keeps temporary files: that of the log, at most four times
   * the write buffer.
   *
   * @throws StoreException if there is no store, or it cannot be read
   */
  public static Store openSnapshot(RocksStoreOptions options) {
    RocksStore store = new RocksStore(Engine.openSnapshot(options));
    store.compactWhenAskedOnly(); // it would copy every table among the temporary files
    return store;
  }
}
