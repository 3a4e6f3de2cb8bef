package dev.pleach.adapter.rocksdb;

import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreKey;
import dev.pleach.port.StoreProvider;
import java.nio.file.Path;

/**
 * Opens RocksDB stores under the provider name {@code rocksdb}. The settings are {@code directory}
 * (required), {@code cacheBytes} and {@code writeBufferBytes} as in {@link RocksStoreOptions}, and
 * {@code encryptionKey}.
 */
public final class RocksStoreProvider implements StoreProvider {
  private static final String CACHE_BYTES = "cacheBytes";
  private static final String WRITE_BUFFER_BYTES = "writeBufferBytes";

  @Override
  public String name() {
    return "rocksdb";
  }

  @Override
  public Store open(Settings settings) {
    return RocksStores.open(options(settings));
  }

  @Override
  public Store openSnapshot(Settings settings) {
    return RocksStores.openSnapshot(options(settings));
  }

  private static RocksStoreOptions options(Settings settings) {
    settings.allowOnly(DIRECTORY, CACHE_BYTES, WRITE_BUFFER_BYTES, ENCRYPTION_KEY);
    RocksStoreOptions defaults = RocksStoreOptions.of(Path.of(settings.require(DIRECTORY)));
    return new RocksStoreOptions(
        defaults.directory(),
        settings.findLong(CACHE_BYTES).orElse(defaults.cacheBytes()),
        settings.findLong(WRITE_BUFFER_BYTES).orElse(defaults.writeBufferBytes()),
        settings.find(ENCRYPTION_KEY).map(StoreKey::new));
  }
}
