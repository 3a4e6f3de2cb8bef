package dev.pleach.docdb.internal.executor;

import dev.pleach.port.Ticker;

/**
 * Estimates the processor time of an evaluation from the intervals between its check points. A long
 * interval counts only in part, because its usual cause is a garbage collection or another process.
 * Not thread-safe.
 */
final class WorkMeter {
  static final long INTERVAL_NANOS_MAX = 10_000_000;

  private final Ticker ticker;
  private long lastReading;
  private long nanos;

  WorkMeter(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Starts an interval. */
  void start() {
    lastReading = ticker.nanos();
  }

  /** Ends an interval, starts the next interval, and returns the total. */
  long update() {
    long now = ticker.nanos();
    nanos += Math.min(INTERVAL_NANOS_MAX, now - lastReading);
    lastReading = now;
    return nanos;
  }

  long nanos() {
    return nanos;
  }

  void reset() {
    nanos = 0;
  }
}
