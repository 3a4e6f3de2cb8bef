package dev.pleach.simulator.internal.measurement;

import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.Timeline;
import dev.pleach.simulator.internal.runtime.Incarnation;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * Runs tasks one at a time on the timeline, and lets each task consume virtual time. The duration
 * of a task is the amount of work that a work meter reports, and later tasks wait for that
 * duration.
 *
 * <p>If the meter measures CPU time, the engine behaves as if it had a dedicated core, regardless
 * of the load on the machine, and the other peers cost nothing. If the meter counts operations, all
 * runs with the same seed are identical.
 */
public final class WorkTimedScheduler implements Scheduler, Ticker {
  private final Timeline timeline;
  private final Incarnation incarnation;
  private final FloodCase.WorkMeter workMeter;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private long freeAtNanos;
  private boolean isScheduled;
  private boolean isRunning;
  private long workAtTaskStart;
  private long longestTaskNanos;

  /**
   * Creates a scheduler with an empty queue.
   *
   * @param workMeter measures the work of each task
   */
  WorkTimedScheduler(Timeline timeline, Incarnation incarnation, FloodCase.WorkMeter workMeter) {
    this.timeline = timeline;
    this.incarnation = incarnation;
    this.workMeter = workMeter;
  }

  @Override
  public void run(Runnable task) {
    if (incarnation.isAlive()) {
      tasks.add(task);
      scheduleNextTask();
    }
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    return timeline.after(delay, () -> run(task));
  }

  private void scheduleNextTask() {
    if (!isScheduled && !isRunning && !tasks.isEmpty()) {
      isScheduled = true;
      ApiBridge.at(timeline, Math.max(timeline.nanos(), freeAtNanos), this::runNextTask);
    }
  }

  private void runNextTask() {
    isScheduled = false;
    isRunning = true;
    workAtTaskStart = workMeter.getAsLong();
    workMeter.onTaskStart();
    incarnation.runIfAlive(tasks.remove());
    freeAtNanos = nanos();
    longestTaskNanos = Math.max(longestTaskNanos, workMeter.getAsLong() - workAtTaskStart);
    isRunning = false;
    scheduleNextTask();
  }

  /** Returns the work of the longest task so far, in nanoseconds. */
  public long longestTaskNanos() {
    return longestTaskNanos;
  }

  public void resetLongestTask() {
    longestTaskNanos = 0;
  }

  /** Returns the time that the engine observes, which also advances while a task runs. */
  @Override
  public long nanos() {
    long runningTaskNanos = isRunning ? workMeter.getAsLong() - workAtTaskStart : 0;
    return timeline.nanos() + runningTaskNanos;
  }
}
