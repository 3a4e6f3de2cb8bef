package dev.pleach.node.internal.runtime;

import dev.pleach.inspector.internal.http.RequestMetrics;
import dev.pleach.port.StoreProvider;
import dev.pleach.replica.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts the activity of a node since its process started, across restarts of the node within the
 * process.
 *
 * <p>Thread-safe.
 */
public final class Counters implements StoreProvider.StandbyListener, RequestMetrics {
  /** The available counters. */
  public enum Count {
    /** The batches that the store has written. */
    COMMITS,
    /** The documents that the written batches have changed, for an HTTP request or a peer. */
    WRITES,
    /** The batches that the store failed to write. */
    WRITE_ERRORS,
    /** The completed HTTP requests, with any result. */
    CALLS,
    /** The HTTP requests that were rejected because of the caller's input. */
    CALLS_REFUSED,
    /** The HTTP requests that failed because of an error in the node. */
    CALL_ERRORS,
    /** The established connections to peers. */
    CONNECTIONS,
    /** The bytes of the frames that were received from peers. */
    BYTES_IN,
    /** The bytes of the frames that were sent to peers. */
    BYTES_OUT
  }

  private final Instant started = Instant.now();
  private final long startedNanos = System.nanoTime();
  private final AtomicLongArray counts = new AtomicLongArray(Count.values().length);
  private final AtomicLongArray problems = new AtomicLongArray(Problem.Kind.values().length);
  private final DurationHistogram commits = new DurationHistogram();
  private final DurationHistogram calls = new DurationHistogram();
  private volatile boolean isStandby;
  private volatile boolean isWaitingForServer;

  public void add(Count counter, long count) {
    counts.addAndGet(counter.ordinal(), count);
  }

  void add(Problem problem) {
    problems.addAndGet(problem.kind().ordinal(), problem.count());
  }

  @Override
  public void countRequest() {
    add(Count.CALLS, 1);
  }

  @Override
  public void countRefusal() {
    add(Count.CALLS_REFUSED, 1);
  }

  @Override
  public void countError() {
    add(Count.CALL_ERRORS, 1);
  }

  @Override
  public void recordDuration(long nanos) {
    calls.add(nanos);
  }

  public long get(Count counter) {
    return counts.get(counter.ordinal());
  }

  /** Returns the number of problems of each kind, keyed by the lower-case name of the kind. */
  public Map<String, Long> problems() {
    Map<String, Long> all = new LinkedHashMap<>();
    for (Problem.Kind kind : Problem.Kind.values()) {
      all.put(kind.name().toLowerCase(Locale.ROOT), problems.get(kind.ordinal()));
    }
    return all;
  }

  @Override
  public void connectionAttempted(boolean isReachable) {
    isWaitingForServer = !isReachable;
  }

  /**
   * Returns true while the node cannot open its store because the store's server is unreachable.
   */
  public boolean isWaitingForServer() {
    return isWaitingForServer;
  }

  @Override
  public void standbyChanged(boolean isStandby) {
    this.isStandby = isStandby;
  }

  /** Returns true while the node waits for a store that another node has locked. */
  public boolean isStandby() {
    return isStandby;
  }

  public DurationHistogram commits() {
    return commits;
  }

  public DurationHistogram calls() {
    return calls;
  }

  public Instant started() {
    return started;
  }

  public Duration uptime() {
    return Duration.ofNanos(System.nanoTime() - startedNanos);
  }
}
