package dev.pleach.replica.internal.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.SnapshotExpiredException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Provides snapshots of views on any store, with an undo log in memory. Each commit appends its
 * {@link FormerRows} before the store is written, and {@link SnapshotRows} applies the log to what
 * the store returns. The oldest entry is discarded when the entry has no reader, or when the log
 * exceeds the memory limit of the entry's readers.
 *
 * <p>Thread-safe, but only one thread may commit rows of views, or add and remove views. The lock
 * is never held during a call of the store.
 */
public final class ViewVersions {
  private static final int PREFIX_BYTES = 16;

  /** The former values that a commit keeps for the readers that may start during the commit. */
  private static final long SPECULATIVE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 32;

  /** A view that has snapshots. */
  static final class Table {
    final boolean isSource;

    /** The version that the latest commit to this view creates. */
    volatile long lastChange;

    /** The oldest version that can be read. */
    volatile long oldestVersion;

    /** The former rows, by the version that their commit creates. Guarded by the lock. */
    private final TreeMap<Long, FormerRows> log = new TreeMap<>();

    private Table(boolean isSource, long version) {
      this.isSource = isSource;
      this.oldestVersion = version;
    }
  }

  /** A state between two commits. Guarded by the lock. */
  private static final class Version {
    final long number;
    int readers;

    /** The size up to which the readers may let the log grow. */
    long bytesMax;

    /** The rows that the next commit changes, until they are discarded. */
    @Nullable FormerRows rows;

    long bytes;

    Version(long number) {
      this.number = number;
    }
  }

  private final IndexStore stored;
  private final Map<Value, Table> tables = new ConcurrentHashMap<>();
  private final Lock lock = new ReentrantLock();

  /** The retained versions before {@link #latest}, oldest first. */
  private final Deque<Version> earlier = new ArrayDeque<>();

  private Version latest = new Version(0);
  private long bytes;

  /** Tests whether the store shows the latest version. Null once the commit's outcome is known. */
  private @Nullable BooleanSupplier pending;

  /** The value of {@link #pending} whose commit has failed, but may still reach the store. */
  private volatile @Nullable BooleanSupplier inDoubt;

  ViewVersions(IndexStore stored) {
    this.stored = stored;
  }

  /**
   * Starts to provide snapshots of a complete view.
   *
   * @param isSource whether the values of the rows are kept, and not only their keys
   */
  public void add(byte[] prefix, boolean isSource) {
    tables.put(Value.of(prefix), new Table(isSource, locked(() -> latest.number)));
  }

  /** Lets all snapshots of a view expire. Must be called before the rows are deleted. */
  public void remove(byte[] prefix) {
    Table table = tables.remove(Value.of(prefix));
    if (table != null) {
      runLocked(() -> table.oldestVersion = Long.MAX_VALUE);
    }
  }

  private Optional<Table> tableOf(IndexRow row) {
    return row.index().equals(StoreSchema.Tables.VIEW_ROWS)
        ? Optional.ofNullable(tables.get(Value.of(Arrays.copyOf(row.key(), PREFIX_BYTES))))
        : Optional.empty();
  }

  // ---- committing

  /** Logs the former rows of a batch, and then runs the function that writes the batch. */
  CommitResult commit(Batch batch, Function<Batch, CommitResult> write) {
    BooleanSupplier failedBefore = inDoubt;
    BooleanSupplier own = tables.isEmpty() ? null : begin(batch.indexRows());
    boolean isWritten = false;
    try {
      CommitResult result = write.apply(batch);
      isWritten = true;
      return result;
    } finally {
      if (isWritten) {
        // After one successful write, an earlier batch is either in the store or never will be.
        end(own != null ? own : failedBefore);
      } else if (own != null) {
        inDoubt = own;
      }
    }
  }

  private @Nullable BooleanSupplier begin(List<IndexRow> writes) {
    long bytesMax = Math.max(SPECULATIVE_BYTES_MAX, locked(this::limitOfOldestReaders));
    FormerRows rows = new FormerRows(writes, this::tableOf, stored, bytesMax);
    if (rows.tables().isEmpty()) {
      return null;
    }
    BooleanSupplier isVisible = rows.visibilityTest(writes, this::tableOf, stored);
    runLocked(
        () -> {
          Version before = latest;
          before.rows = rows;
          earlier.add(before);
          latest = new Version(before.number + 1);
          pending = isVisible;
          for (Table table : rows.tables()) {
            table.log.put(latest.number, rows);
            table.lastChange = latest.number;
          }
          resize(before);
        });
    return isVisible;
  }

  private long limitOfOldestReaders() {
    return (earlier.isEmpty() ? latest : earlier.getFirst()).bytesMax;
  }

  private void end(@Nullable BooleanSupplier commit) {
    if (commit != null) {
      runLocked(
          () -> {
            if (commit.equals(pending)) {
              pending = null;
              inDoubt = null;
              trim();
            }
          });
    }
  }

  /** Returns true if a reader may need the former rows of the next commit. */
  public boolean hasReaders() {
    return locked(this::limitOfOldestReaders) > 0;
  }

  /** Replaces the value that a document had before the latest commit, if the log has that value. */
  public void replaceFormerValue(DocumentId document, UnaryOperator<byte[]> replacement) {
    locked(() -> Optional.ofNullable(earlier.peekLast()).map(before -> before.rows))
        .ifPresent(
            rows -> {
              rows.replaceValue(document, replacement);
              runLocked(() -> Optional.ofNullable(earlier.peekLast()).ifPresent(this::resize));
            });
  }

  private void resize(Version version) {
    long size = Objects.requireNonNull(version.rows).bytes();
    bytes += size - version.bytes;
    version.bytes = size;
    trim();
  }

  private void trim() {
    while (earlier.size() > (pending == null ? 0 : 1) && bytes > earlier.getFirst().bytesMax) {
      Version oldest = earlier.removeFirst();
      for (Table table : Objects.requireNonNull(oldest.rows).tables()) {
        table.oldestVersion = Math.max(table.oldestVersion, oldest.number + 1);
        table.log.remove(oldest.number + 1);
      }
      oldest.rows = null;
      bytes -= oldest.bytes;
    }
  }

  /** Returns the estimated memory of the log. */
  long bytes() {
    return locked(() -> bytes);
  }

  // ---- reading

  /**
   * Takes a snapshot of what the store shows now, without waiting for a running commit.
   *
   * @param bytesMax the memory of the log above which the snapshot may expire
   */
  public Reader open(long bytesMax) {
    Reader before;
    Reader after;
    BooleanSupplier isVisible;
    lock.lock();
    try {
      after = new Reader(latest, bytesMax);
      if (pending == null) {
        return after;
      }
      isVisible = pending;
      before = new Reader(earlier.getLast(), bytesMax);
    } finally {
      lock.unlock();
    }
    // The caller may have seen the running commit already, and must not get an older state then.
    try (before;
        after) {
      boolean isStored = isVisible.getAsBoolean();
      return locked(
          () ->
              new Reader(
                  (isStored || !isVisible.equals(pending) ? after : before).version, bytesMax));
    }
  }

  /** A snapshot. Not thread-safe. */
  public final class Reader implements AutoCloseable {
    private final Version version;
    private final Map<Value, SnapshotRows> rows = new HashMap<>();
    private boolean isClosed;

    private Reader(Version version, long bytesMax) {
      this.version = version;
      version.readers++;
      version.bytesMax = Math.max(version.bytesMax, bytesMax);
    }

    public long version() {
      return version.number;
    }

    /**
     * Returns the rows of the view with a key prefix.
     *
     * @throws SnapshotExpiredException if the view is not open
     */
    public SnapshotRows rows(Value prefix) {
      return rows.computeIfAbsent(
          prefix,
          any -> {
            Table table = tables.get(prefix);
            if (table == null) {
              throw new SnapshotExpiredException();
            }
            return new SnapshotRows(stored, table, version.number, after -> logAfter(table, after));
          });
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        rows.clear();
        runLocked(
            () -> {
              if (--version.readers == 0) {
                version.bytesMax = 0;
                trim();
              }
            });
      }
    }
  }

  private List<FormerRows> logAfter(Table table, long version) {
    return locked(() -> new ArrayList<>(table.log.tailMap(version + 1).values()));
  }

  private <T> T locked(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  private void runLocked(Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }
}
