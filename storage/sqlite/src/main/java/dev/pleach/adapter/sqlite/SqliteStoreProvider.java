package dev.pleach.adapter.sqlite;

import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreKey;
import dev.pleach.port.StoreProvider;
import java.nio.file.Path;
import java.nio.file.Paths;

/**
 * Opens SQLite stores under the provider name {@code sqlite}. The setting {@code directory} is the
 * folder of the file {@code pleach.db}. The optional setting {@code encryptionKey} is the key of an
 * encrypted store.
 */
public final class SqliteStoreProvider implements StoreProvider {
  /** Creates the provider. Called by {@link java.util.ServiceLoader}. */
  public SqliteStoreProvider() {}

  @Override
  public String name() {
    return "sqlite";
  }

  @Override
  public Store open(Settings settings) {
    settings.allowOnly(DIRECTORY, ENCRYPTION_KEY);
    Path file = Paths.get(settings.require(DIRECTORY), "pleach.db");
    return settings
        .find(ENCRYPTION_KEY)
        .map(key -> SqliteStore.open(file, new StoreKey(key)))
        .orElseGet(() -> SqliteStore.open(file));
  }
}
