package dev.pleach.adapter.file;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.Paths;

/** Reads the addresses of folders as people type them. */
final class FolderAddress {
  private static final String SCHEME = "folder:";

  private FolderAddress() {}

  /**
   * Returns the folder that an address names, whole.
   *
   * @throws IllegalArgumentException if it names none
   */
  static Path path(String address) {
    String path = address.startsWith(SCHEME) ? address.substring(SCHEME.length()).strip() : "";
    if (path.isEmpty()) {
      throw refused(address, "names no folder");
    }
    if (path.matches("~[^/\\\\].*")) {
      throw refused(address, "names the home of somebody else: write its whole path");
    }
    try {
      Path folder =
          path.startsWith("~")
              ? Paths.get(System.getProperty("user.home"), path.substring(1))
              : Paths.get(path);
      if (Files.exists(folder) && !Files.isDirectory(folder)) {
        throw refused(address, "names a file, not a folder");
      }
      return folder.toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw refused(address, "names no folder: " + e.getMessage());
    }
  }

  private static IllegalArgumentException refused(String address, String why) {
    return new IllegalArgumentException(
        "'" + address + "' " + why + "; an address is for instance folder:/path/to/folder");
  }
}
