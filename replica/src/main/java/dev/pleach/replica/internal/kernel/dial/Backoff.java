package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.dag.internal.ExponentialBackoff;
import dev.pleach.port.Entropy;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * Counts the failed dials of one address, and returns the delay before each redial. The delay
 * doubles with each failure up to a maximum, and has a jitter of ±20 %.
 */
final class Backoff {
  private final long firstMillis;
  private final long maxMillis;
  private final Entropy entropy;
  private int failures;

  Backoff(Duration first, Duration max, Entropy entropy) {
    this.firstMillis = first.toMillis();
    this.maxMillis = max.toMillis();
    this.entropy = entropy;
  }

  /**
   * Counts a failure and returns the next delay.
   *
   * @param cap the maximum delay for this kind of failure; later delays grow from that value
   */
  Duration next(Duration cap) {
    long capMillis = Math.min(cap.toMillis(), maxMillis);
    int doubled = 0;
    while (doubled < failures
        && ExponentialBackoff.delay(firstMillis, doubled, capMillis) < capMillis) {
      doubled++;
    }
    failures = doubled + 1;
    return jittered(ExponentialBackoff.delay(firstMillis, doubled, capMillis));
  }

  /** Returns a delay with jitter and within the maximum, without counting a failure. */
  Duration constant(Duration delay) {
    return jittered(Math.min(delay.toMillis(), maxMillis));
  }

  /** Resets the delay after a success. */
  void reset() {
    failures = 0;
  }

  private Duration jittered(long millis) {
    byte[] random = new byte[4];
    entropy.fill(random);
    double fraction = (ByteBuffer.wrap(random).getInt() & 0xffff_ffffL) / (double) (1L << 32);
    return Duration.ofMillis(Math.max(1, Math.round(millis * (0.8 + 0.4 * fraction))));
  }
}
