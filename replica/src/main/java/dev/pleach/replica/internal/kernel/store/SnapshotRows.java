package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.internal.Backports;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.SnapshotExpiredException;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of one view as they were at a version. The {@link UndoLog} is read <i>after</i>
 * each stored row, and therefore contains every commit that the store has shown. Each method throws
 * {@link SnapshotExpiredException} if the log lacks a commit. Not thread-safe.
 */
public final class SnapshotRows implements IndexStore {
  private final IndexStore stored;
  private final UndoLog.Table table;
  private final long version;
  private final Lock lock;
  private final BooleanSupplier isInvalid;

  /**
   * Creates an instance.
   *
   * @param isInvalid returns true if a failed commit has reached the store after the snapshot
   */
  SnapshotRows(
      IndexStore stored, UndoLog.Table table, long version, Lock lock, BooleanSupplier isInvalid) {
    this.stored = stored;
    this.table = table;
    this.version = version;
    this.lock = lock;
    this.isInvalid = isInvalid;
  }

  /** Reads the log, or returns a default without locking if the scope has not changed. */
  private <T> T readLog(T ifUnchanged, Supplier<T> read) {
    if (table.log.lastChange <= version) {
      return ifUnchanged;
    }
    lock.lock();
    try {
      if (table.log.oldestVersion > version) {
        throw new SnapshotExpiredException();
      }
      return read.get();
    } finally {
      lock.unlock();
    }
  }

  /** Must be called after each call of the store. */
  private void validate() {
    if (table.firstVersion > version || isInvalid.getAsBoolean()) {
      throw new SnapshotExpiredException();
    }
  }

  private Optional<UndoLog.Entry> entryOf(byte[] key) {
    return Optional.ofNullable(table.entries.get(key)).map(oldest -> oldest.at(version));
  }

  /** Returns the value that a row had at the version, given the value in the store. */
  private Optional<byte[]> formerValue(byte[] key, Optional<byte[]> current) {
    return readLog(current, () -> entryOf(key).map(SnapshotRows::valueOf).orElse(current));
  }

  private static Optional<byte[]> valueOf(UndoLog.Entry entry) {
    if (entry.value == null) {
      return Optional.empty();
    }
    // The source row may have changed in an earlier commit that did not write this row.
    byte[] bytes = entry.table.omitsValues ? new byte[0] : entry.value.bytes;
    if (bytes == null) {
      throw new SnapshotExpiredException();
    }
    return Optional.of(bytes.clone());
  }

  /** Returns true if a commit after the snapshot has written a row. */
  public boolean hasChanged(byte[] key) {
    return readLog(false, () -> entryOf(key).isPresent());
  }

  @Override
  public Optional<byte[]> get(String index, byte[] key) {
    Optional<byte[]> current = stored.get(index, key);
    validate();
    return formerValue(key, current);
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
    if (!hasEntriesIn(from, below)) {
      long count = stored.count(index, from, below);
      validate();
      if (!hasEntriesIn(from, below)) {
        return count;
      }
    }
    return IndexStore.super.count(index, from, below);
  }

  private boolean hasEntriesIn(byte[] from, byte[] below) {
    return readLog(
        false,
        () -> {
          byte[] first = table.entries.ceilingKey(from);
          return first != null && Backports.compareUnsigned(first, below) < 0;
        });
  }

  /** Passes the unchanged stored rows and the former rows to a visitor in one order. */
  private final class Merge {
    private final byte[] prefix;
    private final boolean isDescending;
    private final BiPredicate<? super byte[], ? super byte[]> visitor;

    /** The start of the scan, and then the last key that was handled. */
    private byte[] position;

    private boolean isAtStart = true;

    /** The next key that the log had at {@link #seenChange}. */
    private Optional<byte[]> next = Optional.empty();

    private long seenChange = version;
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
    }

    private void seek() {
      seenChange = table.log.lastChange;
      next =
          readLog(Optional.empty(), () -> Optional.ofNullable(nextKey()).filter(this::hasPrefix));
    }

    private byte @Nullable [] nextKey() {
      if (isDescending) {
        return table.entries.lowerKey(position);
      }
      return isAtStart ? table.entries.ceilingKey(position) : table.entries.higherKey(position);
    }

    boolean visit(byte[] key, byte[] value) {
      if (table.log.lastChange > seenChange) {
        seek();
      }
      while (!isStopped && next.isPresent()) {
        int order = Backports.compareUnsigned(next.get(), key);
        if (order == 0) {
          visitLogged(Optional.of(value));
          return !isStopped;
        }
        if (isDescending ? order < 0 : order > 0) {
          break;
        }
        visitLogged(Optional.empty());
      }
      position = key;
      isAtStart = false;
      isStopped = isStopped || !visitor.test(key, value);
      return !isStopped;
    }

    /** Visits the former rows after the last stored row. */
    void finish() {
      validate();
      if (!isStopped) {
        seek();
      }
      while (!isStopped && next.isPresent()) {
        visitLogged(Optional.empty());
      }
    }

    private void visitLogged(Optional<byte[]> current) {
      position = next.orElseThrow();
      isAtStart = false;
      Optional<byte[]> value = formerValue(position, current);
      isStopped = value.isPresent() && !visitor.test(position.clone(), value.get());
      seek();
    }

    private boolean hasPrefix(byte[] key) {
      return key.length >= prefix.length
          && Backports.rangeEquals(key, 0, prefix.length, prefix, 0, prefix.length);
    }
  }
}
