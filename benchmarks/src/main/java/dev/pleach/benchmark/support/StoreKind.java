package dev.pleach.benchmark.support;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.port.Store;
import dev.pleach.port.StoreKey;
import java.nio.file.Path;
import java.util.function.Function;

/** The stores that benchmarks can use. The constant names are JMH parameter values. */
public enum StoreKind {
  /** An in-memory store. */
  memory(_ -> InMemStore.create()),
  /** RocksDB, with every commit forced to disk. */
  rocksdb(directory -> RocksStores.open(RocksStoreOptions.of(directory))),
  /** Encrypted RocksDB, with every commit forced to disk. */
  encrypted(
      directory ->
          RocksStores.open(RocksStoreOptions.of(directory).withKey(StoreKey.of(new byte[32]))));

  private final Function<Path, Store> factory;

  StoreKind(Function<Path, Store> factory) {
    this.factory = factory;
  }

  public Store open(ScratchDirectory directory) {
    return factory.apply(directory.path());
  }
}
