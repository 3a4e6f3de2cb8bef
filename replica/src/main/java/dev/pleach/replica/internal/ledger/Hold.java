package dev.pleach.replica.internal.ledger;

import dev.pleach.dag.Digest;
import dev.pleach.port.Ticker;
import dev.pleach.replica.ChunkHold;
import java.time.Duration;

/** One use of a set. For any thread. */
public final class Hold {
  /** Streams are left without being closed. */
  private static final Duration IDLE_MAX = Duration.ofMinutes(10);

  final Digest id;
  final ChunkHold.Purpose purpose;

  /**
   * Whether chunks may have gone that its user has seen here. It keeps no more then, or one would
   * be here without those that it names.
   */
  volatile boolean isBroken;

  private final Ticker ticker;
  private volatile long usedNanos;

  Hold(Digest id, ChunkHold.Purpose purpose, Ticker ticker) {
    this.id = id;
    this.purpose = purpose;
    this.ticker = ticker;
    this.usedNanos = ticker.nanos();
  }

  public void renew() {
    usedNanos = ticker.nanos();
  }

  boolean isLeft() {
    return ticker.nanos() - usedNanos > IDLE_MAX.toNanos();
  }
}
