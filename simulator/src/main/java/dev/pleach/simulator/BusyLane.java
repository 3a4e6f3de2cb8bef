package dev.pleach.simulator;

import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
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
final class BusyLane implements Scheduler, Ticker {
  private final Timeline timeline;
  private final Incarnation incarnation;
  private final FloodCase.Labour work;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private long freeAt;
  private boolean isDue;
  private boolean isRunning;
  private long workAtBegin;
  private long longest;

  /**
   * Creates a scheduler with an empty queue.
   *
   * @param work measures the work of each task
   */
  BusyLane(Timeline timeline, Incarnation incarnation, FloodCase.Labour work) {
    this.timeline = timeline;
    this.incarnation = incarnation;
    this.work = work;
  }

  @Override
  public void run(Runnable task) {
    if (incarnation.isAlive()) {
      tasks.add(task);
      wake();
    }
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    return timeline.after(delay, () -> run(task));
  }

  private void wake() {
    if (!isDue && !isRunning && !tasks.isEmpty()) {
      isDue = true;
      timeline.at(Math.max(timeline.nanos(), freeAt), this::next);
    }
  }

  private void next() {
    isDue = false;
    isRunning = true;
    workAtBegin = work.getAsLong();
    work.task();
    incarnation.enter(tasks.remove());
    freeAt = nanos();
    longest = Math.max(longest, work.getAsLong() - workAtBegin);
    isRunning = false;
    wake();
  }

  /** Returns the work of the longest task so far, in nanoseconds. */
  long longest() {
    return longest;
  }

  void forgetLongest() {
    longest = 0;
  }

  /** Returns the time that the engine observes, which also advances while a task runs. */
  @Override
  public long nanos() {
    long own = isRunning ? work.getAsLong() - workAtBegin : 0;
    return timeline.nanos() + own;
  }
}
