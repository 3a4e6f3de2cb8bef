package dev.pleach.adapter.sqlite;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Translates SQLite errors into store exceptions with a remedy for the user. */
final class SqliteExceptions {
  static final String RESTORE_REMEDY =
      "restore a backup, or start with a new file and sync from a peer";

  private SqliteExceptions() {}

  /** Returns the exception for a failed store operation. */
  static StoreException of(Path file, String description, SQLException e) {
    String details = file + ": " + description + " (" + e.getMessage() + "): ";
    if (hasCode(e, SQLiteErrorCode.SQLITE_CORRUPT) || hasCode(e, SQLiteErrorCode.SQLITE_NOTADB)) {
      return new CorruptDataException("the store is corrupt, in " + details + RESTORE_REMEDY, e);
    }
    return new StoreException(
        "the store "
            + details
            + "check that the folder exists and is writable, and that the disk has free space",
        e);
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
