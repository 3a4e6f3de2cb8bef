package dev.pleach.benchmark;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * A device as users have it: everything lies in a folder, in RocksDB, and is there after a restart.
 * For one thread.
 */
final class Device implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(5);

  private final Path folder;
  private final Function<SigningKey, Optional<Transport>> transports;
  private final Function<Path, Store> stores;
  private Store store;
  private Pleach pleach;

  private Device(Path folder, Function<SigningKey, Optional<Transport>> transports) {
    this(folder, transports, Device::rocksDb);
  }

  private Device(
      Path folder,
      Function<SigningKey, Optional<Transport>> transports,
      Function<Path, Store> stores) {
    this.stores = stores;
    this.folder = folder;
    this.transports = transports;
    this.store = openStore();
    this.pleach = openPleach();
  }

  /** Starts one that meets nobody, in a folder that need not be there. */
  static Device alone(Path folder) {
    return new Device(folder, key -> Optional.empty());
  }

  /** Starts one that meets others in memory. */
  static Device in(InMemNetwork network, Path folder) {
    return new Device(folder, key -> Optional.of(network.transport(key)));
  }

  /** Starts one that meets others over libp2p on loopback. */
  static Device overLibp2p(Path folder) {
    return overLibp2p(folder, Device::rocksDb);
  }

  /** As above, with a store that is opened in its folder by a function. */
  static Device overLibp2p(Path folder, Function<Path, Store> stores) {
    Libp2pOptions options =
        Libp2pOptions.defaults().withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0"));
    return new Device(folder, key -> Optional.of(Libp2pTransports.create(key, options)), stores);
  }

  private Store openStore() {
    return stores.apply(folder);
  }

  static Store sqlite(Path folder) {
    return SqliteStore.open(folder.resolve("pleach.db"));
  }

  static Store rocksDb(Path folder) {
    return RocksStores.open(RocksStoreOptions.of(folder.resolve("store")));
  }

  private Pleach openPleach() {
    KeyStore keys = FileKeyStore.in(folder.resolve("keys"));
    PleachOptions.Builder options =
        PleachOptions.builder(store, keys).collectionsMax(Integer.MAX_VALUE);
    transports.apply(keys.peerKey()).ifPresent(options::transport);
    return Pleach.open(options.build());
  }

  Pleach pleach() {
    return pleach;
  }

  /** Ends, and leaves everything in the folder. */
  @Override
  public void close() {
    pleach.close();
    store.close();
  }

  /** Starts again after {@link #close}. */
  void start() {
    store = openStore();
    pleach = openPleach();
  }

  /** Waits until something has come. */
  static void await(BooleanSupplier condition) throws InterruptedException {
    await(5, condition);
  }

  /** Waits until something has come, and looks again after so many milliseconds. */
  static void await(int lookAgainMillis, BooleanSupplier condition) throws InterruptedException {
    long began = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - began > PATIENCE.toNanos()) {
        throw new IllegalStateException("not all came within " + PATIENCE);
      }
      Thread.sleep(lookAgainMillis);
    }
  }
}
