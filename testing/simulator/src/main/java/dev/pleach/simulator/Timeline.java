package dev.pleach.simulator;

import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs scheduled events in virtual time. Events run one at a time in the order of their times, and
 * events with the same time run in the order of submission. Running an event takes no virtual time.
 *
 * <p>Only the thread that created the timeline may use it. Scheduling from another thread throws,
 * because the call would make the simulation nondeterministic.
 */
public final class Timeline implements Ticker {
  /**
   * The maximum number of events at one instant. Exceeding this number is treated as a livelock.
   */
  public static final int EVENTS_PER_INSTANT_MAX = 5_000_000;

  private final Thread owner = Thread.currentThread();
  private final PriorityQueue<Event> queue =
      new PriorityQueue<>(
          Comparator.comparingLong((Event event) -> event.nanos)
              .thenComparing(event -> event.isBackground)
              .thenComparingLong(event -> event.number));
  private long nanos;
  private long submittedCount;
  private long eventsRun;
  private int eventsAtInstant;

  /** Creates a timeline at time 0 with no events. */
  public Timeline() {}

  @Override
  public long nanos() {
    return nanos;
  }

  /** Returns the virtual time since the start. */
  public Duration elapsed() {
    return Duration.ofNanos(nanos);
  }

  /** Returns the number of events that have run. */
  public long eventsRun() {
    return eventsRun;
  }

  /**
   * Schedules an action after a delay. A negative delay is treated as zero.
   *
   * @throws IllegalStateException if called from another thread
   */
  public Scheduler.Cancellation after(Duration delay, Runnable action) {
    return at(endOf(delay), action);
  }

  /** Schedules an action at an absolute time. A time in the past is treated as the current time. */
  Scheduler.Cancellation at(long timeNanos, Runnable action) {
    return add(timeNanos, false, action);
  }

  /** Schedules an action that runs after all ordinary events of the same instant. */
  Scheduler.Cancellation afterInBackground(Duration delay, Runnable action) {
    return add(endOf(delay), true, action);
  }

  /** Returns the current time plus the duration, saturating instead of overflowing. */
  private long endOf(Duration duration) {
    return nanos
        + Math.min(Long.MAX_VALUE - nanos, Math.max(0, TimeUnit.NANOSECONDS.convert(duration)));
  }

  private Scheduler.Cancellation add(long timeNanos, boolean isBackground, Runnable action) {
    if (Thread.currentThread() != owner) {
      throw new IllegalStateException(
          "a simulation has one thread, but the call came from "
              + Thread.currentThread()
              + "; make all calls on the thread that created the simulation");
    }
    submittedCount++;
    Event event = new Event(Math.max(nanos, timeNanos), isBackground, submittedCount, action);
    queue.add(event);
    return event;
  }

  /**
   * Advances the time to the next event and runs the event.
   *
   * @return false if there is no event
   * @throws RuntimeException if the event throws it
   */
  public boolean step() {
    Event event = queue.poll();
    while (event != null && event.cancelled) {
      event = queue.poll();
    }
    if (event == null) {
      return false;
    }
    advanceTo(event.nanos);
    eventsRun++;
    eventsAtInstant++;
    if (eventsAtInstant > EVENTS_PER_INSTANT_MAX) {
      throw new IllegalStateException(
          EVENTS_PER_INSTANT_MAX
              + " events at "
              + elapsed()
              + " and virtual time does not advance");
    }
    event.action.run();
    return true;
  }

  /** Runs all events within the given duration and advances the time to the end of the duration. */
  public void runFor(Duration duration) {
    long end = endOf(duration);
    while (hasEventUntil(end)) {
      step();
    }
    advanceTo(end);
  }

  /**
   * Runs events until the condition is true. The condition is evaluated after each event.
   *
   * @param timeout the timeout, beyond which the time does not advance
   * @return true if the condition is true; false if the timeout was reached or no events remain
   */
  public boolean runUntil(BooleanSupplier condition, Duration timeout) {
    long end = endOf(timeout);
    while (!condition.getAsBoolean()) {
      if (!hasEventUntil(end)) {
        return false;
      }
      step();
    }
    return true;
  }

  private boolean hasEventUntil(long end) {
    Event next = queue.peek();
    while (next != null && next.cancelled) {
      queue.poll();
      next = queue.peek();
    }
    return next != null && next.nanos <= end;
  }

  private void advanceTo(long timeNanos) {
    if (timeNanos > nanos) {
      nanos = timeNanos;
      eventsAtInstant = 0;
    }
  }

  private static final class Event implements Scheduler.Cancellation {
    private final long nanos;
    private final boolean isBackground;
    private final long number;
    private Runnable action;
    private boolean cancelled;

    Event(long nanos, boolean isBackground, long number, Runnable action) {
      this.isBackground = isBackground;
      this.nanos = nanos;
      this.number = number;
      this.action = action;
    }

    @Override
    public void cancel() {
      cancelled = true;
      action = () -> {}; // release the action, which may be large, early
    }
  }
}
