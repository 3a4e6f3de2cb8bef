package dev.pleach.adapter.sqlite;

import dev.pleach.port.support.internal.RecordCipher;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The key-value tables of the store, each with its SQL statements.
 *
 * <p>SQLite reads an entire row to compare its key, so a long value would slow down every search
 * that passes the row. Long values are therefore stored in the table {@code long_values}, and the
 * row contains the id of the value instead.
 */
enum Table {
  HEADS("heads", RecordCipher.Kind.HEADS),
  INDEXES("indexes", RecordCipher.Kind.INDEXES),
  STATES("states", RecordCipher.Kind.STATES);

  /**
   * The limit for the key and the value together. SQLite stores a row of up to 1,002 bytes without
   * overflow pages.
   */
  private static final int ROW_BYTES_MAX = 990;

  /** The number of rows that {@link #putGroup} writes with one statement. */
  static final int GROUP_ROWS = 32;

  /** The column has a short name, because the driver decodes the name for each query. */
  private static final String VALUE =
      "CASE typeof(value) WHEN 'integer'"
          + " THEN (SELECT bytes FROM long_values WHERE id = value) ELSE value END AS v";

  final RecordCipher.Kind kind;
  final String create;
  final String scan;
  final String scanDown;
  final String count;
  private final String get;
  private final String put;
  private final String putGroup;
  private final String putLongValueId;
  private final String delete;

  Table(String name, RecordCipher.Kind kind) {
    this.kind = kind;
    String deleteLongValue =
        " ON "
            + name
            + " WHEN typeof(old.value) = 'integer' BEGIN DELETE FROM long_values WHERE id = old.value; END;";
    create =
        ("CREATE TABLE " + name + " (key BLOB PRIMARY KEY, value NOT NULL) WITHOUT ROWID;")
            + ("CREATE TRIGGER " + name + "_updated AFTER UPDATE" + deleteLongValue)
            + ("CREATE TRIGGER " + name + "_deleted AFTER DELETE" + deleteLongValue);
    get = "SELECT " + VALUE + " FROM " + name + " WHERE key = ?";
    scan = "SELECT key, " + VALUE + " FROM " + name + " WHERE key >= ? AND key < ? ORDER BY key";
    scanDown = scan + " DESC";
    count = "SELECT count(*) FROM " + name + " WHERE key >= ? AND key < ?";
    // With OR FAIL, SQLite needs no statement journal. After a failure, the entire transaction is
    // rolled back anyway.
    String insert = "INSERT OR FAIL INTO " + name + " VALUES ";
    String orReplace = " ON CONFLICT (key) DO UPDATE SET value = excluded.value";
    put = insert + "(?, ?)" + orReplace;
    putGroup = insert + String.join(", ", Collections.nCopies(GROUP_ROWS, "(?, ?)")) + orReplace;
    putLongValueId = insert + "(?, last_insert_rowid())" + orReplace;
    delete = "DELETE FROM " + name + " WHERE key = ?";
  }

  /** Returns the value under a key, or empty if there is no such row. */
  Optional<byte[]> get(Session session, byte[] key) throws SQLException {
    try (ResultSet row = session.query(get, key)) {
      return row.next() ? Optional.of(Session.bytes(row, 1)) : Optional.empty();
    }
  }

  /** Returns true if a value is stored in its row instead of in {@code long_values}. */
  static boolean fitsIntoRow(byte[] key, byte[] value) {
    return key.length + value.length <= ROW_BYTES_MAX;
  }

  /**
   * Stores {@link #GROUP_ROWS} rows whose values fit into their rows.
   *
   * @param keysAndValues the key and the value of the first row, then those of the next rows
   */
  void putGroup(Session session, List<byte[]> keysAndValues) throws SQLException {
    session.update(putGroup, keysAndValues.toArray());
  }

  /** Stores a value under a key, or deletes the row if the value is empty. */
  void put(Session session, byte[] key, Optional<byte[]> value) throws SQLException {
    if (!value.isPresent()) {
      session.update(delete, key);
    } else if (fitsIntoRow(key, value.get())) {
      session.update(put, key, value.get());
    } else {
      session.update("INSERT INTO long_values (bytes) VALUES (?)", value.get());
      session.update(putLongValueId, key);
    }
  }
}
