package dev.pleach.replica.internal.store;

import dev.pleach.dag.Backports;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.SnapshotExpiredException;
import dev.pleach.replica.internal.store.FormerRows.FormerValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of one view as they were at a version. The undo log is read <i>after</i> each
 * stored row, and therefore contains every commit that the store has shown. Each method throws
 * {@link SnapshotExpiredException} if the log lacks a commit. Not thread-safe.
 */
public final class SnapshotRows implements IndexStore {
  private final IndexStore stored;
  private final ViewVersions.Table table;
  private final long version;
  private final LongFunction<List<FormerRows>> logAfter;

  /** The former values of all rows that have changed up to {@link #appliedVersion}. */
  private TreeMap<byte[], FormerValue> changed = new TreeMap<>(Backports::compareUnsigned);

  /** True while the map belongs to a commit, so that a short query copies no large commit. */
  private boolean isShared;

  private long appliedVersion;

  SnapshotRows(
      IndexStore stored,
      ViewVersions.Table table,
      long version,
      LongFunction<List<FormerRows>> logAfter) {
    this.stored = stored;
    this.table = table;
    this.version = version;
    this.appliedVersion = version;
    this.logAfter = logAfter;
  }

  /** Reads the new entries of the log, and returns true if there were any. */
  private boolean applyLog() {
    long lastChange = table.lastChange;
    boolean isBehind = lastChange > appliedVersion;
    if (isBehind) {
      logAfter.apply(appliedVersion).forEach(commit -> apply(commit.rowsOf(table)));
      appliedVersion = lastChange;
    }
    if (table.oldestVersion > version) {
      throw new SnapshotExpiredException();
    }
    return isBehind;
  }

  private void apply(TreeMap<byte[], FormerValue> rows) {
    if (changed.isEmpty()) {
      changed = rows;
      isShared = true;
      return;
    }
    if (isShared) {
      changed = new TreeMap<>(changed);
      isShared = false;
    }
    rows.forEach(changed::putIfAbsent);
  }

  /** Returns true if a commit after the snapshot has written a row. */
  public boolean hasChanged(byte[] key) {
    applyLog();
    return changed.containsKey(key);
  }

  @Override
  public Optional<byte[]> get(String index, byte[] key) {
    Optional<byte[]> current = stored.get(index, key);
    applyLog();
    FormerValue former = changed.get(key);
    return former == null ? current : former.read();
  }

  @Override
  public void scan(
      String index,
      byte[] prefix,
      byte[] from,
      BiPredicate<? super byte[], ? super byte[]> visitor) {
    byte[] start = Backports.compareUnsigned(from, prefix) < 0 ? prefix : from;
    Merge merge = new Merge(prefix, start, false, visitor);
    stored.scan(index, prefix, from, merge::visit);
    merge.finish();
  }

  @Override
  public void scanDown(
      String index,
      byte[] prefix,
      byte[] before,
      BiPredicate<? super byte[], ? super byte[]> visitor) {
    Merge merge = new Merge(prefix, before, true, visitor);
    stored.scanDown(index, prefix, before, merge::visit);
    merge.finish();
  }

  @Override
  public long count(String index, byte[] from, byte[] below) {
    if (!hasChangesIn(from, below)) {
      long count = stored.count(index, from, below);
      if (!hasChangesIn(from, below)) {
        return count;
      }
    }
    return IndexStore.super.count(index, from, below);
  }

  private boolean hasChangesIn(byte[] from, byte[] below) {
    applyLog();
    byte[] first = changed.ceilingKey(from);
    return first != null && Backports.compareUnsigned(first, below) < 0;
  }

  /** Passes the unchanged stored rows and the former rows to a visitor in one order. */
  private final class Merge {
    private final byte[] prefix;
    private final boolean isDescending;
    private final BiPredicate<? super byte[], ? super byte[]> visitor;

    /** The start of the scan, and then the last key that was handled. */
    private byte[] position;

    private boolean isAtStart = true;
    private Map.@Nullable Entry<byte[], FormerValue> next;
    private boolean isStopped;

    Merge(
        byte[] prefix,
        byte[] start,
        boolean isDescending,
        BiPredicate<? super byte[], ? super byte[]> visitor) {
      this.prefix = prefix;
      this.position = start;
      this.isDescending = isDescending;
      this.visitor = visitor;
      seek();
    }

    private void seek() {
      if (isDescending) {
        next = changed.lowerEntry(position);
      } else {
        next = isAtStart ? changed.ceilingEntry(position) : changed.higherEntry(position);
      }
    }

    boolean visit(byte[] key, byte[] value) {
      if (applyLog()) {
        seek();
      }
      while (!isStopped && next != null) {
        int order = Backports.compareUnsigned(next.getKey(), key);
        if (isDescending ? order < 0 : order > 0) {
          break;
        }
        visitFormer(next);
        if (order == 0) {
          return !isStopped;
        }
      }
      position = key;
      isAtStart = false;
      isStopped = isStopped || !visitor.test(key, value);
      return !isStopped;
    }

    /** Visits the former rows after the last stored row. */
    void finish() {
      if (!isStopped && applyLog()) {
        seek();
      }
      while (!isStopped && next != null && hasPrefix(next.getKey())) {
        visitFormer(next);
      }
    }

    private void visitFormer(Map.Entry<byte[], FormerValue> row) {
      position = row.getKey();
      isAtStart = false;
      Optional<byte[]> value = row.getValue().read();
      isStopped = value.isPresent() && !visitor.test(position.clone(), value.get());
      seek();
    }

    private boolean hasPrefix(byte[] key) {
      return key.length >= prefix.length
          && Backports.rangeEquals(key, 0, prefix.length, prefix, 0, prefix.length);
    }
  }
}
