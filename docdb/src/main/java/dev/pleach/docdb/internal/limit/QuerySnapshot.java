package dev.pleach.docdb.internal.limit;

import dev.pleach.docdb.QueryMemoryException;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.SnapshotExpiredException;
import dev.pleach.replica.internal.ViewSnapshot;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot that one query reads. The snapshot belongs to the thread while the query computes,
 * so that nested queries, such as joins, read the same state. Not thread-safe.
 *
 * <p>A snapshot expires if an index is dropped, or if concurrent writes exceed a memory limit. The
 * outermost call of {@link #retrying} then repeats its work with a new snapshot. That work is the
 * whole query for a complete result, and one step for a stream.
 */
public final class QuerySnapshot implements AutoCloseable {
  private static final long CALL_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  /** The limit for a stream is lower, because nothing reports that a stream was abandoned. */
  private static final long STREAM_BYTES_MAX = Math.min(64 << 20, CALL_BYTES_MAX / 2);

  private static final int ATTEMPTS_MAX = 10;
  private static final ThreadLocal<@Nullable QuerySnapshot> CURRENT = new ThreadLocal<>();

  /**
   * Opens the snapshots of a replica. Thread-safe.
   *
   * @param awaitCommit waits until the running commit has ended
   */
  public record Factory(Replica replica, Runnable awaitCommit) {
    /** Computes a complete result from a new snapshot. The query may run more than once. */
    public <T> T readLatest(Supplier<T> query) {
      try (QuerySnapshot snapshot = new QuerySnapshot(this, false)) {
        return snapshot.run(() -> snapshot.retrying(query));
      }
    }

    /** Like {@link #readLatest}, but uses the snapshot of an enclosing query if there is one. */
    public <T> T read(Supplier<T> query) {
      Optional<QuerySnapshot> outer = current();
      return outer.isPresent() ? outer.get().retrying(query) : readLatest(query);
    }

    /** Like {@link #read}, but takes no new snapshot, because one document is read atomically. */
    public <T> T readDocument(Supplier<T> query) {
      Optional<QuerySnapshot> outer = current();
      return outer.isPresent() ? outer.get().retrying(query) : query.get();
    }

    private ViewSnapshot open(long bytesMax) {
      return replica.internal().snapshotViews(bytesMax, MemoryBudget.PROCESS.snapshotBytes());
    }

    /** Returns the version that a new snapshot would have. */
    public long latestVersion() {
      try (ViewSnapshot now = open(0)) {
        return now.version();
      }
    }

    /** Returns a snapshot that the caller should close, but may abandon. */
    public QuerySnapshot openForStream() {
      return new QuerySnapshot(this, true);
    }

    /** Returns the snapshot of the query that the thread is running on this replica. */
    public Optional<QuerySnapshot> current() {
      QuerySnapshot current = CURRENT.get();
      return current != null && current.factory.replica.equals(replica)
          ? Optional.of(current)
          : Optional.empty();
    }
  }

  private final Factory factory;
  private final long bytesMax;
  private final boolean isStream;
  private ViewSnapshot views;
  private boolean isRetrying;

  private QuerySnapshot(Factory factory, boolean isStream) {
    this.factory = factory;
    this.isStream = isStream;
    this.bytesMax = isStream ? STREAM_BYTES_MAX : CALL_BYTES_MAX;
    this.views = factory.open(bytesMax);
  }

  /** Returns the state of the views, which is another instance after each expiry. */
  public ViewSnapshot views() {
    return views;
  }

  public boolean isStream() {
    return isStream;
  }

  /** Returns true if an enclosing call repeats the current work after an expiry. */
  public boolean isRetrying() {
    return isRetrying;
  }

  /** Runs work with this snapshot as the thread's snapshot. */
  public <T> T run(Supplier<T> work) {
    return runWith(this, work);
  }

  /** Runs work that does not belong to the thread's query, and must read the latest state. */
  public static <T> T outside(Supplier<T> work) {
    return runWith(null, work);
  }

  private static <T> T runWith(@Nullable QuerySnapshot snapshot, Supplier<T> work) {
    QuerySnapshot outer = CURRENT.get();
    CURRENT.set(snapshot);
    try {
      return work.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  /**
   * Runs work, and repeats the work with a new state if the snapshot expires.
   *
   * @throws QueryMemoryException if the snapshot expires in every attempt
   */
  public <T> T retrying(Supplier<T> work) {
    if (isRetrying) {
      return work.get();
    }
    isRetrying = true;
    try {
      for (int attempt = 1; ; attempt++) {
        try {
          return work.get();
        } catch (SnapshotExpiredException _) {
          if (attempt == ATTEMPTS_MAX) {
            throw expired("the query was started " + ATTEMPTS_MAX + " times");
          }
          factory.awaitCommit.run();
          views.close();
          views = factory.open(bytesMax);
        }
      }
    } finally {
      isRetrying = false;
    }
  }

  /** Returns the exception for an expiry from which a query cannot recover. */
  private QueryMemoryException expired(String consequence) {
    return new QueryMemoryException(
        consequence
            + ", because its snapshot expired: an index was dropped, a large document was evicted or reevaluated, or concurrent writes replaced more than "
            + (bytesMax >> 20)
            + " MiB of data; run the query again, or read fewer documents at a time",
        true);
  }

  @Override
  public void close() {
    views.close();
  }
}
