package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.port.Ticker;
import dev.pleach.replica.internal.ChunkHold;
import java.time.Duration;

/** A lease on a chunk set, for one reader or writer. Thread-safe. */
public final class ChunkLease {
  /**
   * The idle time after which a lease expires, because applications abandon streams without closing
   * them.
   */
  private static final Duration IDLE_MAX = Duration.ofMinutes(10);

  /** The expiry of a staging lease discards the set, so a slow writer gets much more time. */
  private static final Duration STAGING_IDLE_MAX = Duration.ofDays(1);

  final Digest id;
  final ChunkHold.Purpose purpose;

  /**
   * True if chunks that the lease's user has seen here may have been deleted. No more chunks are
   * then stored under this lease, because a chunk could otherwise be stored without the chunks that
   * it references.
   */
  volatile boolean isInvalidated;

  /** True once the last chunks of the set are stored. */
  volatile boolean isFinished;

  private final Ticker ticker;
  private volatile long usedNanos;

  ChunkLease(Digest id, ChunkHold.Purpose purpose, Ticker ticker) {
    this.id = id;
    this.purpose = purpose;
    this.ticker = ticker;
    this.usedNanos = ticker.nanos();
  }

  public void renew() {
    usedNanos = ticker.nanos();
  }

  boolean isExpired() {
    Duration idleMax = purpose == ChunkHold.Purpose.STAGE ? STAGING_IDLE_MAX : IDLE_MAX;
    return ticker.nanos() - usedNanos > idleMax.toNanos();
  }
}
