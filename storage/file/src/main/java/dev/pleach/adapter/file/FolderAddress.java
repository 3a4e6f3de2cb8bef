package dev.pleach.adapter.file;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the folder addresses that users type. */
final class FolderAddress {
  private static final String SCHEME = "folder:";

  /** Also matches a misspelt name, which would otherwise silently select another folder. */
  private static final Pattern OPTION =
      Pattern.compile("(?i)\\s*\\?(sa[vf]\\w*\\s*=[^/\\\\]*)[/\\\\]?\\s*$");

  private FolderAddress() {}

  /**
   * Returns the absolute path of the folder that an address specifies.
   *
   * @throws IllegalArgumentException if the address does not specify a folder
   */
  static Path parse(String address) {
    String plain = OPTION.matcher(address).replaceFirst("");
    String path = plain.startsWith(SCHEME) ? plain.substring(SCHEME.length()).strip() : "";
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

  /**
   * Returns true if the address says that work is saved only when another device has read the
   * folder, false if writing is enough, and empty if the address has no such option.
   *
   * @throws IllegalArgumentException if the option has an unknown value
   */
  static Optional<Boolean> needsReader(String address) {
    Matcher option = OPTION.matcher(address);
    if (!option.find()) {
      return Optional.empty();
    }
    return switch (option.group(1).replaceAll("\\s", "").toLowerCase(Locale.ROOT)) {
      case "saved=read" -> Optional.of(true);
      case "saved=written" -> Optional.of(false);
      default ->
          throw invalidAddress(
              address, "has an unknown option: write ?saved=read or ?saved=written");
    };
  }

  private static IllegalArgumentException invalidAddress(String address, String reason) {
    return new IllegalArgumentException(
        "'" + address + "' " + reason + "; an example of an address is folder:/path/to/folder");
  }
}
