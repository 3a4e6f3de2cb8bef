package dev.pleach.adapter.sqlite;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.sqlite.SQLiteErrorCode;

/** Says what SQLite's errors mean for the user. */
final class Failures {
  static final String RESTORE = "restore a backup, or begin with a new file and sync from a peer";

  private Failures() {}

  /** Returns the exception for what could not be done in a store. */
  static StoreException of(Path file, String what, SQLException e) {
    String told = file + ": " + what + " (" + e.getMessage() + "): ";
    if (is(e, SQLiteErrorCode.SQLITE_CORRUPT) || is(e, SQLiteErrorCode.SQLITE_NOTADB)) {
      return new CorruptDataException("the store is damaged, in " + told + RESTORE, e);
    }
    return new StoreException(
        "the store "
            + told
            + "see that the folder is there and may be written, and the disk has room",
        e);
  }

  static boolean is(SQLException e, SQLiteErrorCode code) {
    return (e.getErrorCode() & 0xFF) == code.code;
  }

  static StoreInUseException inUse(Path file) {
    return new StoreInUseException(
        file + " is in use by another process or store: stop that one or name another file");
  }
}
