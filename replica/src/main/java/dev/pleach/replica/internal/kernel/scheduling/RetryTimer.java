package dev.pleach.replica.internal.kernel.scheduling;

import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.Optional;

/**
 * Schedules the attempts of a request with exponential backoff. At most one attempt is scheduled at
 * a time. Must be used only on the engine thread.
 */
public final class RetryTimer {
  /** The delay before the first retry, and the limit up to which each retry doubles the delay. */
  public record Delays(Duration first, Duration max) {
    public static Delays ofMillis(long first, long max) {
      return new Delays(Duration.ofMillis(first), Duration.ofMillis(max));
    }
  }

  private final Scheduler scheduler;
  private final Delays delays;
  private final Runnable attempt;
  private Duration delay;
  private Optional<Scheduler.Cancellation> timer = Optional.empty();

  public RetryTimer(Scheduler scheduler, Delays delays, Runnable attempt) {
    this.scheduler = scheduler;
    this.delays = delays;
    this.attempt = attempt;
    this.delay = delays.first();
  }

  /** Schedules the next attempt after the current delay. That attempt doubles the delay. */
  public void schedule() {
    cancel();
    timer = Optional.of(scheduler.runAfter(delay, this::retry));
  }

  private void retry() {
    delay = RetryDelays.next(delay, delays.max());
    attempt.run();
  }

  /** Schedules an attempt that does not count as a retry. */
  public void scheduleAfter(Duration pause) {
    cancel();
    timer = Optional.of(scheduler.runAfter(pause, attempt));
  }

  public void resetDelay() {
    delay = delays.first();
  }

  /** Returns true unless an attempt was scheduled since the last cancellation. */
  public boolean isStopped() {
    return timer.isEmpty();
  }

  public void cancel() {
    timer.ifPresent(Scheduler.Cancellation::cancel);
    timer = Optional.empty();
  }
}
