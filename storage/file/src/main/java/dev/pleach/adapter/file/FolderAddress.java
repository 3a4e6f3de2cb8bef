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
  static Path parse(String address) {
    if (address.matches(".*\\?[^/\\\\]*=[^/\\\\]*[/\\\\]?\\s*")) {
      throw invalidAddress(
          address,
          "has an unknown option: only RemoteStorageProvider.openAny accepts ?saved=read or"
              + " ?saved=written. If the text belongs to the name of the folder, append /. to the"
              + " address");
    }
    String path = address.startsWith(SCHEME) ? address.substring(SCHEME.length()).strip() : "";
    if (path.isEmpty()) {
      throw invalidAddress(address, "names no folder");
    }
    if (path.matches("~[^/\\\\].*")) {
      throw invalidAddress(
          address, "names the home directory of another user: write the full path");
    }
    try {
      Path folder =
          path.startsWith("~")
              ? Paths.get(System.getProperty("user.home"), path.substring(1))
              : Paths.get(path);
      if (Files.exists(folder) && !Files.isDirectory(folder)) {
        throw invalidAddress(address, "names a file, not a folder");
      }
      return folder.toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      throw invalidAddress(address, "names no folder: " + e.getMessage());
    }
  }

  private static IllegalArgumentException invalidAddress(String address, String reason) {
    return new IllegalArgumentException(
        "'" + address + "' " + reason + "; an example of an address is folder:/path/to/folder");
  }
}
