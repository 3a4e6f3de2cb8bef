package dev.pleach.adapter.sqlite;

import dev.pleach.port.StoreException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/** Loads SQLite itself, once. */
final class Natives {
  /** The driver asks the same, and there loads the library that the app was built with. */
  static final boolean IS_ANDROID =
      "The Android Project".equals(System.getProperty("java.vm.vendor"));

  private static final String FOLDER = "org.sqlite.lib.path";

  private Natives() {}

  /** The first attempt, which spares all later ones. */
  private static final class First {
    static final boolean HAS_LOADED = hasLoaded();

    private static boolean hasLoaded() {
      try {
        attempt();
        return true;
      } catch (StoreException e) {
        return false; // each caller tries again, and hears why
      }
    }
  }

  static void load() {
    if (!First.HAS_LOADED) {
      attempt();
    }
  }

  private static synchronized void attempt() {
    try {
      if (IS_ANDROID) {
        System.loadLibrary(LibraryLoaderUtil.NATIVE_LIB_BASE_NAME);
      } else {
        loadFromJar();
      }
    } catch (Exception | UnsatisfiedLinkError e) {
      String remedy =
          IS_ANDROID
              ? "put the libraries of org.xerial:sqlite-jdbc, classifier natives-android,"
                  + " into the app's jniLibs"
              : "on other systems than Linux and macOS (x86_64, aarch64) and Windows (x86_64) add"
                  + " the dependency org.xerial:sqlite-jdbc with the classifier natives-all; if"
                  + " programs may not run from the temporary folder, name another with"
                  + " -Dorg.sqlite.tmpdir";
      throw new StoreException("SQLite cannot be loaded (" + e + "): " + remedy, e);
    }
  }

  /**
   * Hands the driver its library, in a folder that is this user's alone. On the module path it
   * finds none outside its own jar, and where it finds one it compares its copy byte by byte, which
   * takes a tenth of a start. On Windows it unpacks if it can, since it deletes old copies later.
   */
  private static void loadFromJar() throws Exception {
    String place = LibraryLoaderUtil.getNativeLibResourcePath();
    String name = LibraryLoaderUtil.getNativeLibName();
    boolean isLeftToDriver =
        System.getProperty(FOLDER) != null
            || (!Disk.IS_POSIX && LibraryLoaderUtil.hasNativeLib(place, name));
    try (InputStream library =
        isLeftToDriver
            ? null
            : Natives.class.getClassLoader().getResourceAsStream(place.substring(1) + "/" + name)) {
      if (library == null) {
        SQLiteJDBCLoader.initialize();
        return;
      }
      String temporary =
          System.getProperty("org.sqlite.tmpdir", System.getProperty("java.io.tmpdir"));
      Path folder = Files.createTempDirectory(Paths.get(temporary), "pleach-sqlite-");
      try {
        Files.copy(library, folder.resolve(name));
        System.setProperty(FOLDER, folder.toString());
        SQLiteJDBCLoader.initialize();
      } finally {
        System.clearProperty(FOLDER);
        // Windows keeps a library that is loaded.
        boolean unused = folder.resolve(name).toFile().delete() && folder.toFile().delete();
      }
    }
  }
}
