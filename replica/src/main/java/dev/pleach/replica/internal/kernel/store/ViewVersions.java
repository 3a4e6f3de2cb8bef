package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.SnapshotExpiredException;
import dev.pleach.replica.internal.kernel.store.UndoLog.FormerValue;
import dev.pleach.replica.internal.kernel.store.UndoLog.Table;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Provides snapshots of views on any store. Each commit adds its {@link FormerRows} to the {@link
 * UndoLog}s before the store is written, and {@link SnapshotRows} applies a log to what the store
 * returns. Beyond the memory limit of the readers, the largest log loses its oldest version.
 *
 * <p>Thread-safe, but only one thread may commit rows of views, or add and remove views. The lock
 * is never held during a call of the store.
 */
public final class ViewVersions {
  private static final int PREFIX_BYTES = 16;

  /** The former values that a commit keeps for the readers that may start during the commit. */
  private static final long SPECULATIVE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 32;

  /** Limits the versions of readers that are never closed. */
  private static final int VERSIONS_MAX = 16_384;

  private static final BooleanSupplier NEVER = () -> false;

  private final IndexStore stored;
  private final Map<Value, Table> tables = new ConcurrentHashMap<>();
  private final Map<ScopeId, UndoLog> logs = new HashMap<>();
  private final Lock lock = new ReentrantLock();

  /** Tests whether the store shows a commit that has failed, but may still reach the store. */
  private volatile @Nullable BooleanSupplier inDoubt;

  // The lock guards the following fields.
  private final Set<UndoLog> usedLogs = new LinkedHashSet<>();
  private final TreeMap<Long, Integer> readersByVersion = new TreeMap<>();
  private final TreeMap<Long, Integer> readersByLimit = new TreeMap<>();
  private Map<DocumentId, FormerValue> valuesOfLastCommit = Map.of();
  private long latest;
  private long bytes;

  /** The memory of the logs of all replicas that share the heap, including {@link #bytes}. */
  private AtomicLong sharedBytes = new AtomicLong();

  /** Tests whether the store shows the running commit, which creates the latest version. */
  private @Nullable BooleanSupplier running;

  ViewVersions(IndexStore stored) {
    this.stored = stored;
  }

  /**
   * Starts to provide snapshots of a complete view.
   *
   * @param isSource whether the values of the rows are kept, and not only their keys
   * @param omitsValues whether a changed row is read with an empty value
   */
  public void add(ScopeId scope, byte[] prefix, boolean isSource, boolean omitsValues) {
    UndoLog log = logs.computeIfAbsent(scope, _ -> new UndoLog());
    log.tableCount++;
    tables.put(Value.of(prefix), new Table(log, isSource, omitsValues, locked(() -> latest)));
  }

  /** Lets all snapshots of a view expire. Must be called before the rows are deleted. */
  public void remove(ScopeId scope, byte[] prefix) {
    Table table = tables.remove(Value.of(prefix));
    if (table == null) {
      return;
    }
    table.firstVersion = Long.MAX_VALUE;
    if (--table.log.tableCount == 0) {
      logs.remove(scope);
      update(table.log::discardAll);
    }
  }

  /** Returns the memory of all logs to the process. New snapshots remain readable. */
  public void discardLogs() {
    update(() -> usedLogs.forEach(UndoLog::discardAll));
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
    try {
      CommitResult result = write.apply(batch);
      if (failedBefore != null) {
        // After one successful write, an earlier batch is either in the store or never will be.
        update(() -> inDoubt = failedBefore.equals(inDoubt) ? null : inDoubt);
      }
      return result;
    } catch (RuntimeException e) {
      update(() -> inDoubt = own != null ? own : inDoubt);
      throw e;
    } finally {
      if (own != null) {
        update(
            () -> {
              running = null;
              release(latest - 1);
            });
      }
    }
  }

  private @Nullable BooleanSupplier begin(List<IndexRow> writes) {
    long bytesMax = Math.max(SPECULATIVE_BYTES_MAX, locked(this::limit));
    FormerRows rows = new FormerRows(writes, this::tableOf, stored, bytesMax);
    if (rows.byTable().isEmpty()) {
      return null;
    }
    BooleanSupplier isVisible = rows.visibilityTest(writes, this::tableOf, stored);
    update(
        () -> {
          rows.byTable()
              .forEach(
                  (table, entries) -> {
                    table.log.add(latest, table, entries);
                    usedLogs.add(table.log);
                  });
          count(readersByVersion, latest++, 1); // A reader may still start at this version.
          valuesOfLastCommit = rows.byDocument();
          running = isVisible;
        });
    return isVisible;
  }

  /** Returns true if a reader may need the former rows of the next commit to a view. */
  public boolean hasReaders(byte[] prefix) {
    Table table = tables.get(Value.of(prefix));
    return table != null
        && locked(() -> readersByVersion.ceilingKey(table.log.oldestVersion) != null);
  }

  /** Replaces the value that a document had before the latest commit, if a log has that value. */
  public void replaceFormerValue(DocumentId document, UnaryOperator<byte[]> replacement) {
    Optional<FormerValue> former =
        locked(() -> Optional.ofNullable(valuesOfLastCommit.get(document)));
    locked(() -> former.map(value -> value.bytes))
        .map(replacement)
        .ifPresent(replaced -> update(() -> former.orElseThrow().replace(replaced)));
  }

  // ---- releasing memory

  /** Changes a counter, and returns true if the counter has reached zero. */
  private static boolean count(Map<Long, Integer> counters, long key, int change) {
    return counters.merge(key, change, Integer::sum) <= 0 && counters.remove(key) != null;
  }

  private void release(long version) {
    if (count(readersByVersion, version, -1)) {
      Long earlier = readersByVersion.lowerKey(version);
      usedLogs.forEach(log -> log.release(version, earlier == null ? -1 : earlier));
    }
  }

  /** Other replicas can use most of the limit, but not all of it. */
  private long limit() {
    long limit = readersByLimit.isEmpty() ? 0 : readersByLimit.lastKey();
    return Math.max(limit / 16, limit - (sharedBytes.get() - bytes));
  }

  private void trim() {
    while (readersByVersion.size() > VERSIONS_MAX) {
      release(readersByVersion.firstKey());
    }
    for (measure(); running == null && bytes > limit(); measure()) {
      Collections.max(usedLogs, Comparator.comparingLong(UndoLog::bytes)).discardOldest();
    }
    if (usedLogs.isEmpty()) {
      valuesOfLastCommit = Map.of();
    }
  }

  private void measure() {
    usedLogs.removeIf(log -> log.bytes() == 0);
    long before = bytes;
    bytes = 0;
    usedLogs.forEach(log -> bytes += log.bytes());
    sharedBytes.addAndGet(bytes - before);
  }

  /** Returns the estimated memory of the logs. */
  long bytes() {
    return locked(() -> bytes);
  }

  // ---- reading

  /**
   * Takes a snapshot of what the store shows now, without waiting for a running commit.
   *
   * @param bytesMax the memory of the logs above which the snapshot may expire
   * @param processBytes counts the memory of all replicas that share the limit
   */
  @SuppressWarnings("ReferenceEquality") // The counter may be shared.
  public Reader open(long bytesMax, AtomicLong processBytes) {
    BooleanSupplier failed = inDoubt;
    BooleanSupplier isInvalid = failed == null || failed.getAsBoolean() ? NEVER : failed;
    Reader before;
    Reader after;
    BooleanSupplier isVisible;
    lock.lock();
    try {
      if (sharedBytes != processBytes) {
        sharedBytes.addAndGet(-bytes);
        sharedBytes = processBytes;
        sharedBytes.addAndGet(bytes);
      }
      after = new Reader(latest, bytesMax, isInvalid);
      if (running == null) {
        return after;
      }
      isVisible = running;
      before = new Reader(latest - 1, bytesMax, isInvalid);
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
                  (isStored || !isVisible.equals(running) ? after : before).version,
                  bytesMax,
                  isInvalid));
    }
  }

  /** A snapshot. Not thread-safe. */
  public final class Reader implements AutoCloseable {
    private final long version;
    private final long bytesMax;
    private final BooleanSupplier isInvalid;
    private boolean isClosed;

    private Reader(long version, long bytesMax, BooleanSupplier isInvalid) {
      this.version = version;
      this.bytesMax = bytesMax;
      this.isInvalid = isInvalid;
      count(readersByVersion, version, 1);
      count(readersByLimit, bytesMax, 1);
    }

    public long version() {
      return version;
    }

    /**
     * Returns the rows of the view with a key prefix, for use until this reader is closed.
     *
     * @throws SnapshotExpiredException if the view is not open, or is newer than the snapshot
     */
    public SnapshotRows rows(Value prefix) {
      Table table = tables.get(prefix);
      if (isClosed || table == null || table.firstVersion > version) {
        throw new SnapshotExpiredException();
      }
      return new SnapshotRows(stored, table, version, lock, isInvalid);
    }

    @Override
    public void close() {
      if (!isClosed) {
        isClosed = true;
        update(
            () -> {
              count(readersByLimit, bytesMax, -1);
              release(version);
            });
      }
    }
  }

  private <T> T locked(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  /** Makes a change under the lock, and then applies the limits. */
  private void update(Runnable change) {
    lock.lock();
    try {
      change.run();
      trim();
    } finally {
      lock.unlock();
    }
  }
}
