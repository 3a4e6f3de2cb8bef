package dev.pleach.dag.internal;

/**
 * Computes retry delays that double up to a maximum. No argument may be negative. The delays of a
 * call have the same unit, and the caller adds any jitter. Thread-safe.
 */
public final class ExponentialBackoff {
  private ExponentialBackoff() {}

  /** Returns the first delay after a number of doublings, but at most the maximum. */
  public static long delay(long first, int doublings, long max) {
    int shift = Math.min(doublings, Long.SIZE - 1);
    return first > (max >> shift) ? max : first << shift;
  }

  /** Returns twice the previous delay, but at most the maximum. */
  public static long next(long previous, long max) {
    return delay(previous, 1, max);
  }
}
