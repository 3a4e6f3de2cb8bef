package dev.pleach.mvds;

import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import dev.pleach.port.Ticker;
import dev.pleach.port.WallClock;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Simulates clocks and a serial executor on one thread. Time advances only while the scheduled
 * tasks are run.
 */
final class VirtualTime implements Ticker, WallClock, Scheduler {
  private static final long START_MILLIS = 1_800_000_000_000L;

  private final Queue<Task> tasks =
      new PriorityQueue<>(
          Comparator.<Task>comparingLong(task -> task.at).thenComparingLong(task -> task.number));
  private long nanos;
  private long taskCounter;

  private record Task(long at, long number, Runnable action) {}

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public long millis() {
    return START_MILLIS + nanos / 1_000_000;
  }

  @Override
  public void run(Runnable task) {
    runAfter(Duration.ZERO, task);
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable action) {
    Task task = new Task(nanos + delay.toNanos(), taskCounter++, action);
    tasks.add(task);
    return () -> tasks.remove(task);
  }

  /** Advances the time by the given duration and runs the tasks that become due. */
  void advance(Duration duration) {
    long end = nanos + duration.toNanos();
    for (Task next = tasks.peek(); next != null && next.at <= end; next = tasks.peek()) {
      tasks.remove(next);
      nanos = next.at;
      runIgnoringStoreFailure(next.action);
    }
    nanos = end;
  }

  private static void runIgnoringStoreFailure(Runnable task) {
    try {
      task.run();
    } catch (StoreException e) {
      // A real executor reports a task's exception and continues.
    }
  }

  /** Returns true if no task is scheduled. */
  boolean isIdle() {
    return tasks.isEmpty();
  }
}
