package dev.pleach.docdb.internal.lane;

import dev.pleach.port.Scheduler;
import dev.pleach.replica.ReplicaClosedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks on the engine's lane, and lets callers wait for them. Waiting on the lane itself would
 * never end, so it is refused. Any thread may call.
 */
public final class EngineLane implements Scheduler {
  private static final long LOOK_AGAIN_SECONDS = 1;

  private final Scheduler scheduler;
  private volatile @Nullable Thread current;
  private volatile boolean closed;

  public EngineLane(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public void run(Runnable task) {
    scheduler.run(() -> onLane(task));
  }

  @Override
  public <T> Supplier<T> beside(Supplier<T> work) {
    return scheduler.beside(work);
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    return scheduler.runAfter(delay, () -> onLane(task));
  }

  private void onLane(Runnable task) {
    current = Thread.currentThread();
    try {
      task.run();
    } finally {
      current = null;
    }
  }

  /** Runs a task on the lane; what it throws fails the result. */
  public <T> CompletionStage<T> call(Supplier<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    if (closed) {
      result.completeExceptionally(new ReplicaClosedException());
      return result;
    }
    run(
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
   * @throws IllegalStateException if called on the lane, before anything is started
   * @throws RuntimeException what the work failed with
   */
  public <T> T await(Supplier<? extends CompletionStage<T>> work) {
    requireOutside();
    CompletableFuture<T> result = work.get().toCompletableFuture();
    while (true) {
      try {
        return result.get(LOOK_AGAIN_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        requireOpen(result);
      } catch (ExecutionException e) {
        throw unwrapped(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(
            "interrupted while waiting; the work goes on and may still be done", e);
      }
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

  /** Returns the failure behind the wrappers of futures. */
  public static RuntimeException unwrapped(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
  }

  public boolean isCurrent() {
    return Thread.currentThread() == current;
  }

  public void close() {
    closed = true;
  }
}
