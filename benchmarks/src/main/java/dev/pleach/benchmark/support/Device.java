package dev.pleach.benchmark.support;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs Pleach as on a user's device: all data is stored in a folder, by default in RocksDB, and
 * survives a restart. Not thread-safe.
 */
public final class Device implements AutoCloseable {
  public static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Path folder;
  private final Function<SigningKey, Optional<Transport>> transports;
  private final Function<Path, Store> stores;
  private final Consumer<PleachOptions.Builder> customizer;
  private Store store;
  private Pleach pleach;

  private Device(Path folder, Function<SigningKey, Optional<Transport>> transports) {
    this(folder, transports, Device::rocksDb, _ -> {});
  }

  private Device(
      Path folder,
      Function<SigningKey, Optional<Transport>> transports,
      Function<Path, Store> stores,
      Consumer<PleachOptions.Builder> customizer) {
    this.customizer = customizer;
    this.stores = stores;
    this.folder = folder;
    this.transports = transports;
    this.store = openStore();
    this.pleach = openPleach();
  }

  /** Starts a device without a transport. The folder does not have to exist. */
  public static Device offline(Path folder) {
    return new Device(folder, _ -> Optional.empty());
  }

  /**
   * Opens a device on an in-memory network, with the store that {@code stores} opens in the folder.
   */
  public static Device onNetwork(InMemNetwork network, Path folder, Function<Path, Store> stores) {
    return onNetwork(network, folder, stores, _ -> {});
  }

  /** Opens a device like {@link #onNetwork(InMemNetwork, Path, Function)}, with further options. */
  public static Device onNetwork(
      InMemNetwork network,
      Path folder,
      Function<Path, Store> stores,
      Consumer<PleachOptions.Builder> customizer) {
    return new Device(folder, key -> Optional.of(network.transport(key)), stores, customizer);
  }

  private Store openStore() {
    return stores.apply(folder);
  }

  public static Store sqlite(Path folder) {
    return SqliteStore.open(folder.resolve("pleach.db"));
  }

  public static Store rocksDb(Path folder) {
    return RocksStores.open(RocksStoreOptions.of(folder.resolve("store")));
  }

  private Pleach openPleach() {
    KeyStore keys = FileKeyStore.in(folder.resolve("keys"));
    PleachOptions.Builder options =
        PleachOptions.builder(store, keys).collectionsMax(Integer.MAX_VALUE);
    transports.apply(keys.peerKey()).ifPresent(options::transport);
    customizer.accept(options);
    return Pleach.open(options.build());
  }

  public Pleach pleach() {
    return pleach;
  }

  /** Stops the device and leaves its data in the folder. */
  @Override
  public void close() {
    pleach.close();
    store.close();
  }

  /** Restarts the device after {@link #close}. */
  public void start() {
    store = openStore();
    pleach = openPleach();
  }

  /** Waits until the condition is true. */
  public static void await(BooleanSupplier condition) throws InterruptedException {
    await(5, condition);
  }

  /** Waits until the condition is true, polling at the given interval. */
  public static void await(int pollMillis, BooleanSupplier condition) throws InterruptedException {
    await(pollMillis, TIMEOUT, condition);
  }

  /** Waits until the condition is true, and throws if that takes longer than the timeout. */
  public static void await(int pollMillis, Duration timeout, BooleanSupplier condition)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - startNanos > timeout.toNanos()) {
        throw new IllegalStateException("the expected data did not arrive within " + timeout);
      }
      Thread.sleep(pollMillis);
    }
  }
}
