package dev.pleach.adapter.sqlite;

import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreProvider;
import java.nio.file.Paths;

/**
 * Opens SQLite stores under the provider name {@code sqlite}. The only setting, {@code directory},
 * is the folder of the file {@code pleach.db}.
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
    if (settings.find(ENCRYPTION_KEY).isPresent()) {
      throw new IllegalArgumentException(
          "the store sqlite does not encrypt, so it does not accept encryptionKey: use"
              + " the store rocksdb, or omit the password and encrypt the disk");
    }
    settings.allowOnly(DIRECTORY);
    return SqliteStore.open(Paths.get(settings.require(DIRECTORY), "pleach.db"));
  }
}
