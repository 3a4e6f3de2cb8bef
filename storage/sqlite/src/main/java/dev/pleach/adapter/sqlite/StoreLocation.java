package dev.pleach.adapter.sqlite;

import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * Detects that the files of an open store were moved, deleted or replaced. On POSIX systems, SQLite
 * would continue to write into the open files, which the next start does not find. The files are
 * identified by their inodes, which cannot be reused while SQLite has the files open. Thread-safe.
 */
final class StoreLocation {
  private final Path file;
  private final Path log;
  private final Optional<Object> fileKey;
  private final Optional<Object> logKey;

  /** Records the identity of the database file and of its log, which a session must have open. */
  StoreLocation(Path file) {
    this.file = file;
    this.log = WalFile.pathOf(file);
    this.fileKey = keyOf(file);
    this.logKey = keyOf(log);
  }

  /**
   * Throws if a path no longer leads to the file that the store has open.
   *
   * <p>The log can disappear without a mistake of the user. A process that opens and closes its own
   * database file, for example to copy the file, loses its locks. The next program that opens the
   * file then deletes the log.
   */
  void requireUnchanged() {
    if (!fileKey.equals(keyOf(file))) {
      throw changed(file);
    }
    if (!logKey.equals(keyOf(log))) {
      throw changed(log);
    }
  }

  /** Returns empty on Windows, where an open file can be neither moved nor deleted. */
  private Optional<Object> keyOf(Path path) {
    try {
      return Optional.ofNullable(Files.readAttributes(path, BasicFileAttributes.class).fileKey());
    } catch (NoSuchFileException _) {
      throw changed(path);
    } catch (IOException e) {
      throw new StoreException(
          "the store "
              + file
              + " is not accessible ("
              + e
              + "): check that its disk is mounted, and that its folder is readable",
          e);
    }
  }

  private StoreException changed(Path path) {
    return new StoreException(
        "the store "
            + file
            + (path.equals(file)
                ? " was moved, deleted or replaced while it was open: move the file or its folder"
                    + " back, or close the store and open it at its current path"
                : " accepts no writes, because another program has removed its log "
                    + log
                    + ": close the store, which saves the earlier writes, and open it again"));
  }
}
