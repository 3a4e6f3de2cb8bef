package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Value;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.Store;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Caches the number of rows of views. The first request counts the rows, and each commit then
 * adjusts the number. The numbers are not stored, so no crash can make them wrong. Thread-safe, but
 * only one thread may commit rows of views.
 */
public final class ViewSizes {
  private static final String TABLE = StoreSchema.Tables.VIEW_ROWS;
  private static final int PREFIX_BYTES = 16;
  private static final int VIEWS_MAX = 1_024;

  private static final class Size {
    /** The rows that commits have added since this entry was created. */
    long added;

    /** The number of rows when this entry was created. */
    OptionalLong initial = OptionalLong.empty();

    @Nullable Change running;
  }

  /**
   * The effect of a commit. The commit is visible once the row {@code sample} is written or
   * deleted.
   */
  private record Change(long added, IndexRow sample) {}

  private final IndexStore stored;
  private final Map<Value, Size> sizes = new HashMap<>();
  private final Lock lock = new ReentrantLock();

  /** Odd during a commit, and after a failed commit, which may still reach the store. */
  private long version;

  ViewSizes(IndexStore stored) {
    this.stored = stored;
  }

  /** Returns the number of rows of the view with a key prefix. */
  public long size(byte[] prefix) {
    Size size;
    long start;
    long added;
    lock.lock();
    try {
      if (sizes.size() > VIEWS_MAX) {
        sizes.clear();
      }
      size = sizes.computeIfAbsent(Value.of(prefix), _ -> new Size());
      if (size.initial.isPresent()) {
        Change running = size.running;
        return size.initial.getAsLong()
            + size.added
            + (running != null && effectOf(running.sample) == 0 ? running.added : 0);
      }
      start = version;
      added = size.added;
    } finally {
      lock.unlock();
    }
    // A scan reads a snapshot, so commits after its first row do not affect the count.
    long[] count = {0};
    boolean[] isStable = {false};
    stored.scan(
        TABLE,
        prefix,
        prefix,
        (_, _) -> {
          if (count[0]++ == 0) {
            isStable[0] = isIdleSince(start);
          }
          return true;
        });
    if (isStable[0]) {
      lock.lock();
      try {
        size.initial = OptionalLong.of(count[0] - added);
      } finally {
        lock.unlock();
      }
    }
    return count[0];
  }

  private boolean isIdleSince(long start) {
    lock.lock();
    try {
      return start % 2 == 0 && version == start;
    } finally {
      lock.unlock();
    }
  }

  /** Writes a batch to the underlying store. */
  CommitResult commit(Store store, Batch batch) {
    if (batch.indexRows().isEmpty()) {
      return store.commit(batch);
    }
    Map<Size, Change> changes = Map.of();
    boolean isCommitted = false;
    try {
      changes = begin(batch);
      CommitResult result = store.commit(batch);
      isCommitted = result instanceof CommitResult.Committed;
      return result;
    } finally {
      end(changes, isCommitted);
    }
  }

  private Map<Size, Change> begin(Batch batch) {
    lock.lock();
    try {
      version |= 1;
      if (sizes.isEmpty()) {
        return Map.of();
      }
    } finally {
      lock.unlock();
    }
    Map<Size, Change> changes = new HashMap<>();
    Set<Value> seen = new HashSet<>();
    for (int i = batch.indexRows().size() - 1; i >= 0; i--) { // The last write of a key wins.
      IndexRow row = batch.indexRows().get(i);
      Size size = row.index().equals(TABLE) ? find(row.key()) : null;
      try {
        int effect = size != null && seen.add(Value.of(row.key())) ? effectOf(row) : 0;
        if (size != null && effect != 0) {
          changes.merge(
              size,
              new Change(effect, row),
              (one, other) -> new Change(one.added + other.added, one.sample));
        }
      } catch (CorruptDataException _) {
        clear(); // A corrupt view must not block a write.
      }
    }
    lock.lock();
    try {
      changes.forEach((size, change) -> size.running = change);
    } finally {
      lock.unlock();
    }
    return Collections.unmodifiableMap(changes);
  }

  private void end(Map<Size, Change> changes, boolean isCommitted) {
    lock.lock();
    try {
      if (!isCommitted) {
        clear();
        return;
      }
      version++;
      changes.forEach(
          (size, change) -> {
            size.added += change.added;
            size.running = null;
          });
    } finally {
      lock.unlock();
    }
  }

  private void clear() {
    lock.lock();
    try {
      sizes.clear();
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Size find(byte[] key) {
    lock.lock();
    try {
      return sizes.get(Value.of(Arrays.copyOf(key, PREFIX_BYTES)));
    } finally {
      lock.unlock();
    }
  }

  /** Returns the change of the number of rows that a write would cause now. */
  private int effectOf(IndexRow row) {
    return (row.value().isPresent() ? 1 : 0) - (stored.get(TABLE, row.key()).isPresent() ? 1 : 0);
  }
}
