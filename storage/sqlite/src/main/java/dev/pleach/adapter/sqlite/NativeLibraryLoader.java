package dev.pleach.adapter.sqlite;

import dev.pleach.port.StoreException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/** Loads the native SQLite library once. */
final class NativeLibraryLoader {
  /**
   * True on Android. The driver uses the same check, and on Android loads the library that was
   * packaged with the app.
   */
  static final boolean IS_ANDROID =
      "The Android Project".equals(System.getProperty("java.vm.vendor"));

  private static final String LIBRARY_PATH_PROPERTY = "org.sqlite.lib.path";

  private NativeLibraryLoader() {}

  /**
   * Caches the result of the first load attempt. If that attempt succeeds, no later attempt is
   * needed.
   */
  private static final class FirstAttempt {
    static final boolean HAS_LOADED = tryLoad();

    private static boolean tryLoad() {
      try {
        loadLibrary();
        return true;
      } catch (StoreException e) {
        return false; // each caller retries and receives the exception
      }
    }
  }

  static void load() {
    if (!FirstAttempt.HAS_LOADED) {
      loadLibrary();
    }
  }

  private static synchronized void loadLibrary() {
    boolean isInterrupted = Thread.interrupted(); // The driver would discard the status.
    try {
      if (IS_ANDROID) {
        System.loadLibrary(LibraryLoaderUtil.NATIVE_LIB_BASE_NAME);
      } else {
        loadFromJar();
      }
    } catch (Exception | UnsatisfiedLinkError e) {
      String remedy =
          IS_ANDROID
              ? "add the dependency dev.pleach:pleach-android"
              : "on systems other than Linux and macOS (x86_64, aarch64) and Windows (x86_64),"
                  + " add the dependency org.xerial:sqlite-jdbc with the classifier natives-all; if"
                  + " programs may not run from the temporary folder, specify another folder with"
                  + " -Dorg.sqlite.tmpdir";
      throw new StoreException("SQLite cannot be loaded (" + e + "): " + remedy, e);
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Extracts the library into a folder that only this user can access, and points the driver to
   * that folder. There are two reasons. On the module path, the driver finds no library outside its
   * own jar. If the driver does find a library, it compares its extracted copy byte by byte, which
   * takes a tenth of the startup time. On Windows, the driver extracts the library if it can,
   * because the driver deletes old copies later.
   */
  private static void loadFromJar() throws Exception {
    String resourcePath = LibraryLoaderUtil.getNativeLibResourcePath();
    String name = LibraryLoaderUtil.getNativeLibName();
    boolean isLeftToDriver =
        System.getProperty(LIBRARY_PATH_PROPERTY) != null
            || (!FileOperations.IS_POSIX && LibraryLoaderUtil.hasNativeLib(resourcePath, name));
    try (InputStream library =
        isLeftToDriver
            ? null
            : NativeLibraryLoader.class
                .getClassLoader()
                .getResourceAsStream(resourcePath.substring(1) + "/" + name)) {
      if (library == null) {
        SQLiteJDBCLoader.initialize();
        return;
      }
      String temporary =
          System.getProperty("org.sqlite.tmpdir", System.getProperty("java.io.tmpdir"));
      Path folder = Files.createTempDirectory(Paths.get(temporary), "pleach-sqlite-");
      try {
        Files.copy(library, folder.resolve(name));
        System.setProperty(LIBRARY_PATH_PROPERTY, folder.toString());
        SQLiteJDBCLoader.initialize();
      } finally {
        System.clearProperty(LIBRARY_PATH_PROPERTY);
        // Windows cannot delete a library that is loaded.
        boolean unused = folder.resolve(name).toFile().delete() && folder.toFile().delete();
      }
    }
  }
}
