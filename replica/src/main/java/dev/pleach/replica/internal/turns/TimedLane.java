package dev.pleach.replica.internal.turns;

import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The engine's lane with a clock. Everybody's calls wait for the task that runs, so work that may
 * take long asks {@link #isTimeUp} after each step, and goes on in a further task.
 */
public final class TimedLane implements ForwardingScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(TimedLane.class);

  /** Time after which a task is to end, nanoseconds: with its last step it takes 10 ms at most. */
  static final long TASK_NANOS = 5_000_000L;

  /** Time after which a task is named in the detailed log, nanoseconds: disks take some of it. */
  static final long NOTED_NANOS = 100_000_000L;

  /** Time after which it is named in any log, nanoseconds: somebody has noticed. */
  static final long TOLD_NANOS = 3_000_000_000L;

  /** Pause between two such lines, nanoseconds. */
  private static final long PAUSE_NANOS = 10_000_000_000L;

  private final Scheduler lane;
  private final Ticker ticker;
  private long began;
  private long toldAt;

  public TimedLane(Scheduler lane, Ticker ticker) {
    this.lane = lane;
    this.ticker = ticker;
    this.toldAt = ticker.nanos() - PAUSE_NANOS;
  }

  /** True if the task that runs has had its time. For the lane alone. */
  public boolean isTimeUp() {
    return ticker.nanos() - began >= TASK_NANOS;
  }

  @Override
  public Scheduler inner() {
    return lane;
  }

  @Override
  public void run(Runnable task) {
    run(task, task);
  }

  /** As {@link #run(Runnable)}, with the object whose class the log names. */
  public void run(Runnable task, Object origin) {
    lane.run(() -> time(task, origin));
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    return lane.runAfter(delay, () -> time(task, task));
  }

  private void time(Runnable task, Object origin) {
    began = ticker.nanos();
    try {
      task.run();
    } finally {
      tell(origin, ticker.nanos());
    }
  }

  private void tell(Object origin, long now) {
    long millis = (now - began) / 1_000_000;
    if (now - began >= TOLD_NANOS && now - toldAt >= PAUSE_NANOS) {
      toldAt = now;
      LOG.info(
          "{} held the engine for {} ms, and all calls waited meanwhile", name(origin), millis);
    } else if (now - began >= NOTED_NANOS) {
      LOG.debug("{} held the engine for {} ms", name(origin), millis);
    }
  }

  /** Returns the class that a lambda stands in. */
  private static String name(Object origin) {
    String name = origin.getClass().getName();
    int end = name.indexOf("$$");
    return end < 0 ? name : name.substring(0, end);
  }
}
