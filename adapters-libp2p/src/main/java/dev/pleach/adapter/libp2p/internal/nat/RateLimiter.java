package dev.pleach.adapter.libp2p.internal.nat;

import dev.pleach.port.Ticker;

/** Grants a fixed number of permits per minute. Thread-safe. */
public final class RateLimiter {
  private static final long MINUTE_NANOS = 60_000_000_000L;

  private final int max;
  private final Ticker ticker;
  private long windowStartNanos;
  private int used;

  public RateLimiter(int max, Ticker ticker) {
    this.max = max;
    this.ticker = ticker;
    this.windowStartNanos = ticker.nanos();
  }

  /** Acquires one permit. Returns false if no permit is left in the current minute. */
  public synchronized boolean tryAcquire() {
    long now = ticker.nanos();
    if (now - windowStartNanos >= MINUTE_NANOS) {
      windowStartNanos = now;
      used = 0;
    }
    if (used == max) {
      return false;
    }
    used++;
    return true;
  }
}
