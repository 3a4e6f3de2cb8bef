package dev.pleach.replica.internal.kernel.scheduling;

import dev.pleach.dag.internal.ExponentialBackoff;
import java.time.Duration;

/** Applies {@link ExponentialBackoff} to durations, which the core does not use. */
public final class RetryDelays {
  private RetryDelays() {}

  /** Returns twice the previous delay, but at most the maximum. */
  public static Duration next(Duration previous, Duration max) {
    return Duration.ofNanos(ExponentialBackoff.next(previous.toNanos(), max.toNanos()));
  }
}
