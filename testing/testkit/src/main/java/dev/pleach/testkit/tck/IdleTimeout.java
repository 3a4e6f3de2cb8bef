package dev.pleach.testkit.tck;

import java.time.Duration;

/**
 * Limits how long a test waits without any progress. The timeout counts short polls instead of
 * elapsed time, so that a pause of the entire machine is not mistaken for a stalled adapter.
 */
final class IdleTimeout {
  static final int POLL_MILLIS = 50;
  private static final Duration DEFAULT_DURATION = Duration.ofSeconds(8);

  private final long maxPolls;
  private long idlePolls;

  private IdleTimeout(long maxPolls) {
    this.maxPolls = maxPolls;
  }

  /** Starts the default timeout, for an event that should occur immediately. */
  static IdleTimeout withDefaultDuration() {
    return of(DEFAULT_DURATION);
  }

  /** Starts a timeout of the given duration. */
  static IdleTimeout of(Duration duration) {
    return new IdleTimeout(duration.toMillis() / POLL_MILLIS);
  }

  /** Records one poll that found no progress. */
  void recordIdlePoll() {
    idlePolls++;
  }

  /** Restarts the timeout after progress. */
  void reset() {
    idlePolls = 0;
  }

  boolean isExpired() {
    return idlePolls >= maxPolls;
  }

  /** Returns the duration of the timeout in seconds, for messages. */
  @Override
  public String toString() {
    return maxPolls * POLL_MILLIS / 1_000.0 + " s";
  }
}
