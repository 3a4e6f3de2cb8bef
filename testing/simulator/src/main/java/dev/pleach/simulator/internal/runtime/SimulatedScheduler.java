package dev.pleach.simulator.internal.runtime;

import dev.pleach.port.Scheduler;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.ProcessEndedException;
import dev.pleach.simulator.Timeline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs the tasks of one simulated thread on the timeline, until its process stops or crashes.
 *
 * <p>A blocking call runs the timeline until its result is done, so tasks of other schedulers run
 * inside the call. The tasks of a worker run after all other events of the same instant. A call
 * that needs no time therefore finishes before any listener starts, and no listener can enter a
 * lock that the call holds.
 */
public final class SimulatedScheduler implements Scheduler {
  private final Timeline timeline;
  private final Incarnation incarnation;
  private final boolean isWorker;

  /** Tasks that became due while an earlier task was blocked. */
  private final Queue<Task> due = new ArrayDeque<>();

  private boolean isRunning;

  public SimulatedScheduler(Timeline timeline, Incarnation incarnation) {
    this(timeline, incarnation, false);
  }

  private SimulatedScheduler(Timeline timeline, Incarnation incarnation, boolean isWorker) {
    this.timeline = timeline;
    this.incarnation = incarnation;
    this.isWorker = isWorker;
  }

  @Override
  public void run(Runnable task) {
    runAfter(Duration.ZERO, task);
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable action) {
    if (!incarnation.isAlive()) {
      return () -> {};
    }
    Task task = new Task(action);
    Cancellation event =
        isWorker
            ? ApiBridge.afterInBackground(timeline, delay, () -> runInOrder(task))
            : timeline.after(delay, () -> runInOrder(task));
    return () -> {
      task.action = () -> {};
      event.cancel();
    };
  }

  private void runInOrder(Task task) {
    due.add(task);
    if (isRunning) {
      return;
    }
    isRunning = true;
    try {
      while (!due.isEmpty()) {
        incarnation.runIfAlive(due.remove().action);
      }
    } finally {
      isRunning = false;
    }
  }

  /**
   * Returns a worker that reports its failures to the simulation, which is stricter than logging
   * them.
   */
  @Override
  public Scheduler newWorker(String name, Consumer<Throwable> failures) {
    return new SimulatedScheduler(timeline, incarnation, true);
  }

  /**
   * Runs the timeline until the future is done or the timeout has elapsed in virtual time.
   *
   * @throws ProcessEndedException if the process has stopped or crashed
   */
  @Override
  public boolean await(CompletableFuture<?> future, Duration timeout) {
    Duration start = timeline.elapsed();
    if (!timeline.runUntil(() -> future.isDone() || !incarnation.isAlive(), timeout)) {
      timeline.runFor(timeout.minus(timeline.elapsed().minus(start)));
    }
    if (!incarnation.isAlive()) {
      throw new ProcessEndedException();
    }
    return future.isDone();
  }

  private static final class Task {
    private Runnable action;

    Task(Runnable action) {
      this.action = action;
    }
  }
}
