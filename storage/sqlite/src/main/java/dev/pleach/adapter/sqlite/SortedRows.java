package dev.pleach.adapter.sqlite;

import dev.pleach.dag.internal.Backports;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Collects the changes of one table, and writes them in key order. Most keys are hashes. In key
 * order, SQLite changes each page once instead of returning to the page for each row. If a key is
 * added twice, the later change wins. Not thread-safe.
 */
final class SortedRows {
  private final Table table;
  private final List<Row> rows = new ArrayList<>();

  @SuppressWarnings("ArrayRecordComponent") // Rows are never compared with equals.
  private record Row(byte[] key, Optional<byte[]> value) {}

  SortedRows(Table table) {
    this.table = table;
  }

  /** Adds a row to store, or a row to delete if the value is empty. */
  void add(byte[] key, Optional<byte[]> value) {
    rows.add(new Row(key, value));
  }

  /** Writes the changes in the open transaction of a session. */
  void write(Session session) throws SQLException {
    rows.sort((one, other) -> Backports.compareUnsigned(one.key, other.key)); // The sort is stable.
    List<byte[]> group = new ArrayList<>();
    for (int i = 0; i < rows.size(); i++) {
      Row row = rows.get(i);
      if (i + 1 < rows.size() && Arrays.equals(row.key, rows.get(i + 1).key)) {
        continue;
      }
      Optional<byte[]> value = row.value;
      if (value.isPresent() && Table.fitsIntoRow(row.key, value.get())) {
        group.add(row.key);
        group.add(value.get());
      } else {
        table.put(session, row.key, value);
      }
      if (group.size() == 2 * Table.GROUP_ROWS) {
        table.putGroup(session, group);
        group.clear();
      }
    }
    for (int i = 0; i < group.size(); i += 2) {
      table.put(session, group.get(i), Optional.of(group.get(i + 1)));
    }
  }
}
