package dev.pleach.adapter.sqlite;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Translates SQLite errors into store exceptions with a remedy for the user. */
final class SqliteExceptions {
  static final String RESTORE_REMEDY =
      "restore a backup, or start with a new file and sync from a peer";

  /**
   * The longest path of a new store. SQLite allows 512 bytes on POSIX systems, including its suffix
   * "-journal" and the suffix "-new" of {@link StoreFile}.
   */
  private static final int PATH_BYTES_MAX = 500;

  private SqliteExceptions() {}

  /** Returns the exception for a failed store operation. */
  static StoreException of(Path file, String description, SQLException e) {
    String details = file + ": " + description + " (" + e.getMessage() + "): ";
    if (hasCode(e, SQLiteErrorCode.SQLITE_CORRUPT) || hasCode(e, SQLiteErrorCode.SQLITE_NOTADB)) {
      return new CorruptDataException("the store is corrupt, in " + details + RESTORE_REMEDY, e);
    }
    if (hasCode(e, SQLiteErrorCode.SQLITE_CANTOPEN) && realPathBytes(file) > PATH_BYTES_MAX) {
      return new StoreException(
          "the store "
              + details
              + "the path is too long, because SQLite allows "
              + PATH_BYTES_MAX
              + " bytes with links resolved, and the path has "
              + realPathBytes(file)
              + "; choose a shorter path",
          e);
    }
    return new StoreException(
        "the store "
            + details
            + "check that the folder exists and is writable, and that the disk has free space",
        e);
  }

  private static int realPathBytes(Path file) {
    String path;
    try {
      path = file.toFile().getCanonicalPath();
    } catch (IOException _) {
      path = file.toAbsolutePath().toString();
    }
    return path.getBytes(StandardCharsets.UTF_8).length;
  }

  static boolean hasCode(SQLException e, SQLiteErrorCode code) {
    return (e.getErrorCode() & 0xFF) == code.code;
  }

  /**
   * Returns true if the operating system has refused to write more bytes. SQLite reports only
   * ENOSPC as {@code SQLITE_FULL}. A disk quota (EDQUOT) and a file size limit (EFBIG) give {@code
   * SQLITE_IOERR_WRITE}, like any other failed write call, and the driver does not expose the
   * errno.
   */
  static boolean isWriteRefused(SQLException e) {
    return hasCode(e, SQLiteErrorCode.SQLITE_FULL)
        || (e instanceof SQLiteException sqlite
            && sqlite.getResultCode() == SQLiteErrorCode.SQLITE_IOERR_WRITE);
  }

  static StoreInUseException inUse(Path file) {
    return new StoreInUseException(
        file
            + " is in use by another process or store: stop that process or store, or specify"
            + " another file");
  }
}
