package dev.pleach.adapter.sqlite;

import dev.pleach.port.StoreException;
import java.nio.file.Path;
import java.sql.SQLException;

/** Defines the format of the database file, as specified in docs/spec/store-format.md. */
final class Layout {
  /** The {@code application_id}: "Plch". */
  static final int APPLICATION = 0x506C6368;

  /** The {@code user_version} of an unencrypted store. */
  static final int PLAIN_FORMAT = 1;

  /** The {@code user_version} of an encrypted store. */
  static final int ENCRYPTED_FORMAT = 2;

  static final int PAGE_BYTES = 4096;

  /**
   * The script that creates the tables. The table {@code store} comes first, so that it is on page
   * 2, where {@link WalFile} reads it. Blocks have row ids, so that each new block is appended at
   * the end.
   */
  private static final String CREATE_TABLES =
      "CREATE TABLE store (dropped_at INTEGER, former_mark BLOB NOT NULL, mark BLOB NOT NULL);"
          + "CREATE TABLE blocks (key BLOB NOT NULL PRIMARY KEY, signature BLOB, value BLOB NOT NULL);"
          + "CREATE TABLE long_values (id INTEGER PRIMARY KEY, bytes BLOB NOT NULL);"
          + Table.HEADS.create
          + Table.INDEXES.create
          + Table.STATES.create
          + "INSERT INTO store VALUES (NULL, randomblob(8), randomblob(8));";

  /**
   * The statement that writes a new random marker. Every transaction runs this statement; see
   * {@link WalFile}.
   */
  static final String UPDATE_MARKER = "UPDATE store SET former_mark = mark, mark = randomblob(8)";

  static final String LIVE_BYTES =
      "SELECT (page_count - freelist_count) * page_size"
          + " FROM pragma_page_count, pragma_freelist_count, pragma_page_size";

  private Layout() {}

  /** Returns the script that creates a store, with additional statements in its transaction. */
  static String createScript(int format, String statements) {
    return ("PRAGMA page_size = " + PAGE_BYTES + "; PRAGMA journal_mode = OFF; BEGIN;")
        + ("PRAGMA application_id = " + APPLICATION + "; PRAGMA user_version = " + format + ";")
        + CREATE_TABLES
        + statements
        + "COMMIT; PRAGMA journal_mode = WAL";
  }

  static boolean isEncrypted(Session session) throws SQLException {
    return session.queryLong("PRAGMA user_version") == ENCRYPTED_FORMAT;
  }

  /**
   * Throws unless this version can read a file with the given application id and format version.
   */
  static void requireSupported(Path file, long application, long format) {
    if (application != APPLICATION) {
      throw new StoreException(file + " is not a Pleach store: specify another file");
    }
    if (format != PLAIN_FORMAT && format != ENCRYPTED_FORMAT) {
      throw new StoreException(
          "the store "
              + file
              + " has format "
              + format
              + ", and this version of Pleach reads formats up to "
              + ENCRYPTED_FORMAT
              + ": open it with a newer version");
    }
  }
}
