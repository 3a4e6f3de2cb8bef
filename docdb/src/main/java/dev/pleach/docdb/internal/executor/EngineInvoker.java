package dev.pleach.docdb.internal.executor;

import dev.pleach.port.Scheduler;
import dev.pleach.replica.ReplicaClosedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Runs tasks on the engine thread, and lets callers wait for the results. Waiting on the engine
 * thread itself would deadlock, and is therefore rejected. Thread-safe.
 */
public final class EngineInvoker {
  private final Scheduler scheduler;
  private final TrackingScheduler tracker;
  private volatile boolean closed;

  /**
   * Creates an executor.
   *
   * @param scheduler the replica's scheduler, whose tasks may read from the replica directly
   * @param tracker the scheduler that underlies the replica's scheduler, and that therefore sees
   *     the tasks of both the replica and this executor
   */
  public EngineInvoker(Scheduler scheduler, TrackingScheduler tracker) {
    this.scheduler = scheduler;
    this.tracker = tracker;
  }

  /** Runs a task on the engine thread. If the task throws, the result fails with that exception. */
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
   * Starts asynchronous work, and blocks until the work has completed.
   *
   * @throws IllegalStateException if called on the engine thread, in which case the work is not
   *     started, or if the scheduler does not run tasks
   * @throws RuntimeException if the work fails with that exception
   */
  public <T> T await(Supplier<? extends CompletionStage<T>> work) {
    requireNotOnEngineThread();
    CompletableFuture<T> result = work.get().toCompletableFuture();
    try {
      waitUntilDone(result);
      return result.get();
    } catch (ExecutionException e) {
      throw Tasks.unwrapped(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(
          "interrupted while waiting; the operation continues and may still complete", e);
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

  /** Throws an {@link IllegalStateException} if called on the engine thread. */
  public void requireNotOnEngineThread() {
    if (isOnEngineThread()) {
      throw new IllegalStateException(
          "a blocking call on the engine's thread would deadlock; use the Async variant"
              + " of the method, or make the call on another thread");
    }
  }

  /**
   * Throws if this executor is closed and the result is incomplete, because a scheduler that has
   * shut down discards its tasks.
   */
  private void requireOpen(CompletableFuture<?> result) {
    if (closed && !result.isDone()) {
      throw new ReplicaClosedException();
    }
  }

  public boolean isOnEngineThread() {
    return tracker.isCurrent();
  }

  public void close() {
    closed = true;
  }
}
