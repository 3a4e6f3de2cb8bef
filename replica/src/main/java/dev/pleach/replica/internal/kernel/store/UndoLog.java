package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.internal.Backports;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The former rows of the views of one scope. Each entry belongs to a version that has a reader, and
 * a key has at most one entry per such version. Guarded by the lock of {@link ViewVersions}, except
 * for the volatile fields.
 */
final class UndoLog {
  /** The estimated memory of an entry or a value, without the bytes of its key or value. */
  static final int ENTRY_BYTES = 96;

  /** A view that has snapshots. */
  static final class Table {
    final UndoLog log;
    final boolean isSource;

    /** True if a changed row is read with an empty value, which refers the reader to the source. */
    final boolean omitsValues;

    /** The oldest version at which the view was complete. */
    volatile long firstVersion;

    /** The oldest entry of each key. */
    TreeMap<byte[], Entry> entries = new TreeMap<>(Backports::compareUnsigned);

    Table(UndoLog log, boolean isSource, boolean omitsValues, long firstVersion) {
      this.omitsValues = omitsValues;
      this.log = log;
      this.isSource = isSource;
      this.firstVersion = firstVersion;
    }
  }

  /** The former value that all rows of one document share. */
  static final class FormerValue {
    final UndoLog log;

    /** Null if the value was unreadable, exceeded the memory limit, or is no longer referenced. */
    byte @Nullable [] bytes;

    private int references;

    FormerValue(UndoLog log) {
      this.log = log;
    }

    private long size() {
      return ENTRY_BYTES + (bytes == null ? 0L : bytes.length);
    }

    void replace(byte[] replacement) {
      if (bytes != null) {
        log.bytes += replacement.length - bytes.length;
        bytes = replacement;
      }
    }
  }

  /** The state of a row at a version, and at the earlier versions that have no entry. */
  static final class Entry {
    final Table table;
    final byte[] key;

    /** Null if the row did not exist. */
    final @Nullable FormerValue value;

    private long version;

    /** The entries of one key form a ring in the order of their versions. */
    private Entry older = this;

    private Entry newer = this;

    Entry(Table table, byte[] key, @Nullable FormerValue value) {
      this.table = table;
      this.key = key;
      this.value = value;
    }

    /**
     * Given the oldest entry, returns the entry for a snapshot, or null if the row is unchanged.
     */
    @Nullable Entry at(long snapshot) {
      if (version >= snapshot) {
        return this;
      }
      Entry found = null;
      for (Entry entry = older; entry.version >= snapshot; entry = entry.older) {
        found = entry;
      }
      return found;
    }
  }

  /** The version that the latest commit to this scope creates. */
  volatile long lastChange;

  /** The oldest version that can be read. */
  volatile long oldestVersion;

  int tableCount;

  private final TreeMap<Long, List<Entry>> byVersion = new TreeMap<>();
  private long bytes;

  /** Returns the estimated memory. */
  long bytes() {
    return bytes;
  }

  /** Adds the rows that the commit after a version changes, and takes ownership of the map. */
  void add(long version, Table table, TreeMap<byte[], Entry> rows) {
    boolean isFirst = table.entries.isEmpty();
    for (Entry entry : rows.values()) {
      entry.version = version;
      Entry oldest = isFirst ? null : table.entries.putIfAbsent(entry.key, entry);
      if (oldest != null) {
        entry.older = oldest.older;
        entry.newer = oldest;
        oldest.older.newer = entry;
        oldest.older = entry;
      }
      bytes += ENTRY_BYTES + entry.key.length;
      if (entry.value != null && entry.value.references++ == 0) {
        bytes += entry.value.size();
      }
    }
    byVersion.computeIfAbsent(version, _ -> new ArrayList<>()).addAll(rows.values());
    if (isFirst) {
      table.entries = rows;
    }
    lastChange = version + 1;
  }

  /**
   * Keeps only those entries of a version without readers that an earlier reader needs.
   *
   * @param earlier the next lower version that has a reader, or -1
   */
  void release(long version, long earlier) {
    List<Entry> entries = byVersion.remove(version);
    if (entries == null) {
      return;
    }
    boolean isNeeded = earlier >= oldestVersion;
    if (!isNeeded) {
      oldestVersion = Math.max(oldestVersion, version + 1);
    }
    for (Entry entry : entries) {
      if (isNeeded && entry.older.version != earlier) {
        entry.version = earlier;
        byVersion.computeIfAbsent(earlier, _ -> new ArrayList<>()).add(entry);
      } else {
        remove(entry);
      }
    }
  }

  /** Lets the oldest version expire. The log must not be empty. */
  void discardOldest() {
    release(byVersion.firstKey(), -1);
  }

  void discardAll() {
    while (!byVersion.isEmpty()) {
      discardOldest();
    }
  }

  private void remove(Entry entry) {
    if (byVersion.isEmpty()) {
      entry.table.entries.clear(); // The usual case needs no search for each key.
    } else if (entry.newer == entry) {
      entry.table.entries.remove(entry.key);
    } else if (entry.older.version > entry.version) {
      entry.table.entries.put(entry.key, entry.newer);
    }
    entry.older.newer = entry.newer;
    entry.newer.older = entry.older;
    bytes -= ENTRY_BYTES + entry.key.length;
    if (entry.value != null && --entry.value.references == 0) {
      bytes -= entry.value.size();
      entry.value.bytes = null;
    }
  }
}
