package dev.pleach.replica.internal.store;

import dev.pleach.dag.Backports;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.SnapshotExpiredException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rows of views as they were before one commit. The committing thread creates an instance, and
 * any thread may then read the instance.
 */
final class FormerRows {
  private static final String TABLE = StoreSchema.Tables.VIEW_ROWS;
  private static final int ID_BYTES = 32;

  /** The estimated memory of a map entry, its objects and their headers. */
  private static final int ENTRY_BYTES = 96;

  /** The former value that all rows of one document share. */
  static final class FormerValue {
    /** Stands for a row that did not exist. */
    static final FormerValue ABSENT = new FormerValue();

    /** Null if the value was unreadable or exceeded the memory limit. */
    private volatile byte @Nullable [] bytes;

    boolean exists() {
      return this != ABSENT;
    }

    /** Returns a copy of the value, or empty if the row did not exist. */
    Optional<byte[]> read() {
      byte[] known = bytes;
      if (known == null && exists()) {
        throw new SnapshotExpiredException();
      }
      return known == null ? Optional.empty() : Optional.of(known.clone());
    }
  }

  private final Map<ViewVersions.Table, TreeMap<byte[], FormerValue>> byTable = new HashMap<>();
  private final Map<DocumentId, FormerValue> byDocument = new HashMap<>();
  private long bytes = 8 * ENTRY_BYTES;

  /**
   * Determines the former state of the rows that a commit is about to write.
   *
   * @param tables returns the view of a row, or empty if the view has no snapshots
   * @param bytesMax the memory from which no further values are read
   */
  FormerRows(
      List<IndexRow> writes,
      Function<IndexRow, Optional<ViewVersions.Table>> tables,
      IndexStore stored,
      long bytesMax) {
    for (int i = 0; i < writes.size(); i++) {
      byte[] key = writes.get(i).key();
      ViewVersions.Table table = tables.apply(writes.get(i)).orElse(null);
      if (table == null) {
        continue;
      }
      FormerValue former = isInsertion(writes, i) ? FormerValue.ABSENT : valueOf(key);
      var rows = byTable.computeIfAbsent(table, any -> new TreeMap<>(Backports::compareUnsigned));
      if (rows.putIfAbsent(key, former) == null) {
        bytes += ENTRY_BYTES + key.length;
        if (former.exists() && table.isSource && bytes < bytesMax) {
          readValue(stored, key, former);
        }
      }
    }
  }

  /** A new row is directly followed by the row that lists the new key for its document. */
  private static boolean isInsertion(List<IndexRow> writes, int position) {
    return position + 1 < writes.size()
        && writes.get(position + 1).index().equals(StoreSchema.Tables.VIEW_ROWS_BY_DOCUMENT)
        && writes.get(position + 1).value().isPresent();
  }

  private FormerValue valueOf(byte[] key) {
    return byDocument.computeIfAbsent(
        DocumentId.of(Arrays.copyOfRange(key, key.length - ID_BYTES, key.length)),
        any -> new FormerValue());
  }

  private void readValue(IndexStore stored, byte[] key, FormerValue former) {
    try {
      stored
          .get(TABLE, key)
          .ifPresent(
              value -> {
                former.bytes = value;
                bytes += 2 * ENTRY_BYTES + value.length;
              });
    } catch (CorruptDataException e) {
      former.bytes = null; // A corrupt view must not block a write.
    }
  }

  /**
   * Returns a test of whether the store already shows the commit. The test reads at most one row.
   */
  BooleanSupplier visibilityTest(
      List<IndexRow> writes,
      Function<IndexRow, Optional<ViewVersions.Table>> tables,
      IndexStore stored) {
    Set<Value> seen = new HashSet<>();
    boolean isUnchanged = true;
    for (int i = writes.size() - 1; i >= 0; i--) { // The last write of a key wins.
      IndexRow row = writes.get(i);
      ViewVersions.Table table = tables.apply(row).orElse(null);
      if (table == null || !seen.add(Value.of(row.key()))) {
        continue;
      }
      FormerValue former = Objects.requireNonNull(rowsOf(table).get(row.key()));
      byte[] before = former.bytes;
      byte[] after = row.value().orElse(null);
      if (former.exists() != (after != null)
          || (table.isSource && before != null && !Arrays.equals(before, after))) {
        return () -> isStored(stored, row);
      }
      isUnchanged &= before != null || !former.exists();
    }
    boolean isVisible = isUnchanged;
    return () -> isVisible;
  }

  private static boolean isStored(IndexStore stored, IndexRow row) {
    try {
      return Arrays.equals(stored.get(TABLE, row.key()).orElse(null), row.value().orElse(null));
    } catch (CorruptDataException e) {
      return false; // The commit would have replaced the corrupt row.
    }
  }

  Set<ViewVersions.Table> tables() {
    return byTable.keySet();
  }

  /** Returns the rows of one of the {@link #tables}. The caller must not modify the map. */
  TreeMap<byte[], FormerValue> rowsOf(ViewVersions.Table table) {
    return Objects.requireNonNull(byTable.get(table));
  }

  /** Returns the estimated memory. Must be called on the committing thread. */
  long bytes() {
    return bytes;
  }

  /** Replaces the former value of a document, if known. Must be called on the committing thread. */
  void replaceValue(DocumentId document, UnaryOperator<byte[]> replacement) {
    FormerValue former = byDocument.get(document);
    byte[] known = former == null ? null : former.bytes;
    if (former != null && known != null) {
      byte[] replaced = replacement.apply(known);
      former.bytes = replaced;
      bytes += replaced.length - known.length;
    }
  }
}
