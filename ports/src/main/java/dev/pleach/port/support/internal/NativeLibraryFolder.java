package dev.pleach.port.support.internal;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A folder into which an adapter unpacks a native library, and which only the current user can
 * access. Closing deletes the folder, because a loaded library no longer needs its file.
 */
public final class NativeLibraryFolder implements Closeable {
  private static final String PREFIX = "pleach-native-";

  private final Path path;

  private NativeLibraryFolder(Path path) {
    this.path = path;
  }

  /** Creates a folder with a unique name in an existing folder. */
  public static NativeLibraryFolder createIn(Path parent) throws IOException {
    return new NativeLibraryFolder(Files.createTempDirectory(parent.toAbsolutePath(), PREFIX));
  }

  /**
   * Returns true if a library can be unpacked into a folder and loaded from there. Returns false if
   * the folder is missing, read-only, or mounted with {@code noexec}. Adapters ask before they
   * load, because some libraries cannot try again after a failure.
   */
  public static boolean isUsable(Path parent) {
    try {
      File probe = Files.createTempFile(parent, PREFIX, "").toFile();
      // A drive without permissions refuses the change, but may report every file as executable.
      boolean _ = probe.setExecutable(true);
      boolean isExecutable = probe.canExecute();
      boolean _ = RetryingFiles.tryDelete(probe.toPath());
      return isExecutable;
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns the absolute path of the folder. */
  public Path path() {
    return path;
  }

  /** Deletes the folder with its files, if possible. Windows cannot delete a loaded library. */
  @Override
  public void close() {
    File[] files = path.toFile().listFiles();
    for (File file : files == null ? new File[0] : files) {
      boolean _ = RetryingFiles.tryDelete(file.toPath());
    }
    boolean _ = RetryingFiles.tryDelete(path);
  }
}
