package dev.pleach.starter;

import dev.pleach.adapter.sqlite.SqliteStoreProvider;
import dev.pleach.port.Provider;
import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreKey;
import dev.pleach.port.StoreProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Opens the store in a folder: SQLite, unless a node has used the folder with RocksDB. */
final class FolderStores {
  private FolderStores() {}

  static Path sqliteFile(Path folder) {
    return folder.resolve("pleach.db");
  }

  static boolean hasRocksDb(Path folder) {
    return Files.exists(folder.resolve("store").resolve("CURRENT"))
        && !Files.exists(sqliteFile(folder));
  }

  static boolean hasStore(Path folder) {
    return hasRocksDb(folder) || Files.exists(sqliteFile(folder));
  }

  static void requireFolder(Path folder) {
    if (Files.isRegularFile(folder)) {
      throw new StoreException(
          folder
              + " is a file: specify a folder; to open a copy of a store, put it into the"
              + " folder as pleach.db");
    }
  }

  static Store open(Path folder, Optional<StoreKey> key) {
    requireFolder(folder);
    Settings plain = Settings.NONE.with(StoreProvider.DIRECTORY, folder.toString());
    return (hasRocksDb(folder) ? rocksDb(folder) : new SqliteStoreProvider())
        .open(
            key.map(value -> plain.with(StoreProvider.ENCRYPTION_KEY, value.hex())).orElse(plain));
  }

  private static StoreProvider rocksDb(Path folder) {
    try {
      return Provider.named(StoreProvider.class, "rocksdb");
    } catch (IllegalArgumentException e) {
      throw new StoreException(
          "the documents in "
              + folder
              + " are in RocksDB: add the dependency dev.pleach:pleach-adapters-rocksdb",
          e);
    }
  }
}
