package dev.pleach.adapter.sqlite;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;

/** Translates SQLite errors into store exceptions with a remedy for the user. */
final class Failures {
  static final String RESTORE = "restore a backup, or start with a new file and sync from a peer";

  private Failures() {}

  /** Returns the exception for a failed store operation. */
  static StoreException of(Path file, String what, SQLException e) {
    String told = file + ": " + what + " (" + e.getMessage() + "): ";
    if (is(e, SQLiteErrorCode.SQLITE_CORRUPT) || is(e, SQLiteErrorCode.SQLITE_NOTADB)) {
      return new CorruptDataException("the store is corrupt, in " + told + RESTORE, e);
    }
    return new StoreException(
        "the store "
            + told
            + "check that the folder exists and is writable, and that the disk has free space",
        e);
  }

  static boolean is(SQLException e, SQLiteErrorCode code) {
    return (e.getErrorCode() & 0xFF) == code.code;
  }

  static StoreInUseException inUse(Path file) {
    return new StoreInUseException(
        file
            + " is in use by another process or store: stop that process or store, or specify"
            + " another file");
  }
}
