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
    return openFile(file(settings), settings);
  }

  /**
   * Opens a snapshot, which needs space for a copy of the store in the system's temporary folder. A
   * process that has the store open must use {@link SqliteStore#copyTo} instead.
   */
  @Override
  public Store openSnapshot(Settings settings) {
    return FileSnapshot.open(file(settings), copy -> openFile(copy, settings));
  }

  private static Path file(Settings settings) {
    settings.allowOnly(DIRECTORY, ENCRYPTION_KEY);
    return Paths.get(settings.require(DIRECTORY), "pleach.db");
  }

  private static Store openFile(Path file, Settings settings) {
    return settings
        .find(ENCRYPTION_KEY)
        .map(key -> SqliteStore.open(file, new StoreKey(key)))
        .orElseGet(() -> SqliteStore.open(file));
  }
}
