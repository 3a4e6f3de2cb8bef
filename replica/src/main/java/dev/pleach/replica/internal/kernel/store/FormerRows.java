package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.kernel.store.UndoLog.FormerValue;
import dev.pleach.replica.internal.kernel.store.UndoLog.Table;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The rows of views as they were before one commit. Not thread-safe. */
final class FormerRows {
  private static final String TABLE = StoreSchema.Tables.VIEW_ROWS;
  private static final int ID_BYTES = 32;

  private final Map<Table, TreeMap<byte[], UndoLog.Entry>> byTable = new LinkedHashMap<>();
  private final Map<DocumentId, FormerValue> byDocument = new HashMap<>();
  private long bytes;

  /**
   * Determines the former state of the rows that a commit is about to write.
   *
   * @param tables returns the view of a row, or empty if the view has no snapshots
   * @param bytesMax the memory from which no further values are read
   */
  FormerRows(
      List<IndexRow> writes,
      Function<IndexRow, Optional<Table>> tables,
      IndexStore stored,
      long bytesMax) {
    for (int i = 0; i < writes.size(); i++) {
      byte[] key = writes.get(i).key();
      Table table = tables.apply(writes.get(i)).orElse(null);
      if (table == null) {
        continue;
      }
      var rows = byTable.computeIfAbsent(table, _ -> new TreeMap<>(Backports::compareUnsigned));
      FormerValue former = isInsertion(writes, i) ? null : valueOf(table, key);
      boolean isFirst = rows.putIfAbsent(key, new UndoLog.Entry(table, key, former)) == null;
      if (isFirst && former != null && table.isSource && bytes < bytesMax) {
        readValue(stored, key, former);
      }
    }
  }

  /** A new row is directly followed by the row that lists the new key for its document. */
  private static boolean isInsertion(List<IndexRow> writes, int position) {
    return position + 1 < writes.size()
        && writes.get(position + 1).index().equals(StoreSchema.Tables.VIEW_ROWS_BY_DOCUMENT)
        && writes.get(position + 1).value().isPresent();
  }

  private FormerValue valueOf(Table table, byte[] key) {
    return byDocument.computeIfAbsent(
        DocumentId.of(Arrays.copyOfRange(key, key.length - ID_BYTES, key.length)),
        _ -> new FormerValue(table.log));
  }

  private void readValue(IndexStore stored, byte[] key, FormerValue former) {
    try {
      stored
          .get(TABLE, key)
          .ifPresent(
              value -> {
                former.bytes = value;
                bytes += UndoLog.ENTRY_BYTES + value.length;
              });
    } catch (CorruptDataException _) {
      former.bytes = null; // A corrupt view must not block a write.
    }
  }

  /**
   * Returns a test of whether the store already shows the commit. The test reads at most one row.
   */
  BooleanSupplier visibilityTest(
      List<IndexRow> writes, Function<IndexRow, Optional<Table>> tables, IndexStore stored) {
    Set<Value> seen = new HashSet<>();
    boolean isUnchanged = true;
    for (int i = writes.size() - 1; i >= 0; i--) { // The last write of a key wins.
      IndexRow row = writes.get(i);
      Table table = tables.apply(row).orElse(null);
      if (table == null || !seen.add(Value.of(row.key()))) {
        continue;
      }
      FormerValue former =
          Objects.requireNonNull(Objects.requireNonNull(byTable.get(table)).get(row.key())).value;
      byte[] before = former == null ? null : former.bytes;
      byte[] after = row.value().orElse(null);
      if ((former != null) != (after != null)
          || (table.isSource && before != null && !Arrays.equals(before, after))) {
        return () -> isStored(stored, row);
      }
      isUnchanged &= before != null || former == null;
    }
    boolean isVisible = isUnchanged;
    return () -> isVisible;
  }

  private static boolean isStored(IndexStore stored, IndexRow row) {
    try {
      return Arrays.equals(stored.get(TABLE, row.key()).orElse(null), row.value().orElse(null));
    } catch (CorruptDataException _) {
      return false; // The commit would have replaced the corrupt row.
    }
  }

  Map<Table, TreeMap<byte[], UndoLog.Entry>> byTable() {
    return byTable;
  }

  Map<DocumentId, FormerValue> byDocument() {
    return byDocument;
  }
}
