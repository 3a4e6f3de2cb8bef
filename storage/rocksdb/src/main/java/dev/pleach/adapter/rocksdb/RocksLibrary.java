package dev.pleach.adapter.rocksdb;

import dev.pleach.port.StoreException;
import dev.pleach.port.support.internal.NativeLibraryFolder;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads the native RocksDB library. */
final class RocksLibrary {
  private static final String FOLDER_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

  private RocksLibrary() {}

  /**
   * Loads the library, unless the library is already loaded.
   *
   * @param dataDirectory the directory into which the library is unpacked if the temporary folder
   *     is read-only or mounted with {@code noexec}
   */
  static void load(Path dataDirectory) {
    if (RocksDB.rocksdbVersion() != null) {
      return;
    }
    try {
      if (System.getenv(FOLDER_VARIABLE) == null
          && !NativeLibraryFolder.isUsable(Path.of(System.getProperty("java.io.tmpdir")))
          && NativeLibraryFolder.isUsable(dataDirectory)) {
        try (NativeLibraryFolder folder = NativeLibraryFolder.createIn(dataDirectory)) {
          NativeLibraryLoader.getInstance().loadLibrary(folder.path().toString());
        }
      }
      RocksDB.loadLibrary(); // Does not unpack the library a second time.
    } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
      throw new StoreException(
          "RocksDB's native library cannot be loaded ("
              + e
              + "): if programs may run from neither java.io.tmpdir nor the data"
              + " directory, specify another directory in the environment variable "
              + FOLDER_VARIABLE,
          e);
    }
  }
}
