package dev.pleach.docdb.internal.lane;

import dev.pleach.port.Scheduler;
import dev.pleach.replica.ReplicaClosedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Runs tasks on the engine's lane, and lets callers wait for them. Waiting on the lane itself would
 * never end, so it is refused. Any thread may call.
 */
public final class EngineLane {
  private final Scheduler scheduler;
  private final TrackingScheduler tracker;
  private volatile boolean closed;

  /**
   * Creates a lane.
   *
   * @param scheduler the replica's scheduler, whose tasks may read from the replica directly
   * @param tracker the scheduler below the replica, which sees the tasks of both
   */
  public EngineLane(Scheduler scheduler, TrackingScheduler tracker) {
    this.scheduler = scheduler;
    this.tracker = tracker;
  }

  /** Runs a task on the lane; what it throws fails the result. */
  public <T> CompletionStage<T> call(Supplier<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    if (closed) {
      result.completeExceptionally(new ReplicaClosedException());
      return result;
    }
    scheduler.run(
        () -> {
          try {
            result.complete(task.get());
          } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /**
   * Starts something and waits for it.
   *
   * @throws IllegalStateException if called on the lane, before anything is started, or if the
   *     scheduler does not run tasks
   * @throws RuntimeException what the work failed with
   */
  public <T> T await(Supplier<? extends CompletionStage<T>> work) {
    requireOutside();
    CompletableFuture<T> result = work.get().toCompletableFuture();
    try {
      waitUntilDone(result);
      return result.get();
    } catch (ExecutionException e) {
      throw Tasks.unwrapped(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(
          "interrupted while waiting; the work goes on and may still be done", e);
    }
  }

  /**
   * Waits in short intervals, and submits an empty task after each. A scheduler that is merely idle
   * runs the empty task, so a long wait for the network is not mistaken for a stalled scheduler.
   */
  private void waitUntilDone(CompletableFuture<?> result) throws InterruptedException {
    StallDetector detector = new StallDetector(tracker);
    while (!scheduler.await(result, StallDetector.CHECK_INTERVAL)) {
      requireOpen(result);
      detector.check();
      scheduler.run(() -> {});
    }
  }

  /** Refuses the lane itself. */
  public void requireOutside() {
    if (isCurrent()) {
      throw new IllegalStateException(
          "a blocking call on the engine's thread would wait for itself; use its Async twin, or"
              + " make the call on another thread");
    }
  }

  /** Ends the wait for a task that was handed to a lane that has ended: it is dropped. */
  private void requireOpen(CompletableFuture<?> result) {
    if (closed && !result.isDone()) {
      throw new ReplicaClosedException();
    }
  }

  public boolean isCurrent() {
    return tracker.isCurrent();
  }

  public void close() {
    closed = true;
  }
}
