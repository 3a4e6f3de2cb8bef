package dev.pleach.adapter.file;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.Paths;

/** Parses the folder addresses that users type. */
final class FolderAddress {
  private static final String SCHEME = "folder:";

  private FolderAddress() {}

  /**
   * Returns the absolute path of the folder that an address specifies.
   *
   * @throws IllegalArgumentException if the address does not specify a folder
   */
  static Path path(String address) {
    String path = address.startsWith(SCHEME) ? address.substring(SCHEME.length()).strip() : "";
    if (path.isEmpty()) {
      throw refused(address, "names no folder");
    }
    if (path.matches("~[^/\\\\].*")) {
      throw refused(address, "names the home directory of another user: write the full path");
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
        "'" + address + "' " + why + "; an example of an address is folder:/path/to/folder");
  }
}
