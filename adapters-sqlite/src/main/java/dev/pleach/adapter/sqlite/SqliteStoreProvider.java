package dev.pleach.adapter.sqlite;

import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreProvider;
import java.nio.file.Paths;

/**
 * Stores in SQLite, by the name {@code sqlite}. The one setting, {@code directory}, names the
 * folder of the file {@code pleach.db}.
 */
public final class SqliteStoreProvider implements StoreProvider {
  /** For {@link java.util.ServiceLoader}. */
  public SqliteStoreProvider() {}

  @Override
  public String name() {
    return "sqlite";
  }

  @Override
  public Store open(Settings settings) {
    if (settings.find(ENCRYPTION_KEY).isPresent()) {
      throw new IllegalArgumentException(
          "the store sqlite does not encrypt, so it takes no encryptionKey: use the store"
              + " rocksdb, or do without a password and encrypt the disk");
    }
    settings.allowOnly(DIRECTORY);
    return SqliteStore.open(Paths.get(settings.require(DIRECTORY), "pleach.db"));
  }
}
