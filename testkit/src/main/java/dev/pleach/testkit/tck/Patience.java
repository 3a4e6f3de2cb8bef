package dev.pleach.testkit.tck;

import java.time.Duration;

/**
 * Limits how long a test waits without any progress. The timeout counts short polls instead of
 * elapsed time, so that a pause of the entire machine is not mistaken for a stalled adapter.
 */
final class Patience {
  static final int LOOK_MILLIS = 50;
  private static final Duration USUAL = Duration.ofSeconds(8);

  private final long looksMax;
  private long looks;

  private Patience(long looksMax) {
    this.looksMax = looksMax;
  }

  /** Starts the default timeout, for an event that should occur immediately. */
  static Patience begin() {
    return of(USUAL);
  }

  /** Starts a timeout of the given duration. */
  static Patience of(Duration duration) {
    return new Patience(duration.toMillis() / LOOK_MILLIS);
  }

  /** Records one poll that found no progress. */
  void look() {
    looks++;
  }

  /** Restarts the timeout after progress. */
  void renew() {
    looks = 0;
  }

  boolean isOver() {
    return looks >= looksMax;
  }

  /** Returns the duration of the timeout in seconds, for messages. */
  @Override
  public String toString() {
    return looksMax * LOOK_MILLIS / 1_000.0 + " s";
  }
}
