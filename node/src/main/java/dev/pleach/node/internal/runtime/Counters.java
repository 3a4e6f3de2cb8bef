package dev.pleach.node.internal.runtime;

import dev.pleach.replica.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * What a node has done since its process started, also where it was opened anew meanwhile. For many
 * threads.
 */
public final class Counters {
  /** What is counted. */
  public enum Count {
    /** Batches that the store has written. */
    COMMITS,
    /** Documents that these have changed, for a call or a peer. */
    WRITES,
    /** Batches that it failed to write. */
    WRITE_ERRORS,
    /** Calls of the HTTP interface that have ended, in whatever way. */
    CALLS,
    /** Of these, the ones that were refused for what the caller sent. */
    CALLS_REFUSED,
    /** Of these, the ones that failed for a reason of the node. */
    CALL_ERRORS,
    /** Connections with peers that were made. */
    CONNECTIONS,
    /** Bytes of frames from peers. */
    BYTES_IN,
    /** Bytes of frames to peers. */
    BYTES_OUT
  }

  private final Instant started = Instant.now();
  private final long startedNanos = System.nanoTime();
  private final AtomicLongArray counts = new AtomicLongArray(Count.values().length);
  private final AtomicLongArray problems = new AtomicLongArray(Problem.Kind.values().length);
  private final Durations commits = new Durations();
  private final Durations calls = new Durations();
  private volatile boolean isStandby;

  public void add(Count what, long count) {
    counts.addAndGet(what.ordinal(), count);
  }

  void add(Problem problem) {
    problems.addAndGet(problem.kind().ordinal(), problem.count());
  }

  public long get(Count what) {
    return counts.get(what.ordinal());
  }

  /** Returns the count of each kind, by its name in small letters. */
  public Map<String, Long> problems() {
    Map<String, Long> all = new LinkedHashMap<>();
    for (Problem.Kind kind : Problem.Kind.values()) {
      all.put(kind.name().toLowerCase(Locale.ROOT), problems.get(kind.ordinal()));
    }
    return all;
  }

  void setStandby(boolean isStandby) {
    this.isStandby = isStandby;
  }

  /** Returns true while the node waits for a store that another node holds. */
  public boolean isStandby() {
    return isStandby;
  }

  public Durations commits() {
    return commits;
  }

  public Durations calls() {
    return calls;
  }

  public Instant started() {
    return started;
  }

  public Duration uptime() {
    return Duration.ofNanos(System.nanoTime() - startedNanos);
  }
}
