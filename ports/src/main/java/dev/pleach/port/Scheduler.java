package dev.pleach.port;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the tasks of the engine serially, in submission order, and never inside the call that
 * submits them. The engine therefore needs no locks and owns no thread. Thread-safe.
 */
public interface Scheduler {
  /**
   * Runs a task after all previously submitted tasks. The task is dropped if the scheduler has been
   * shut down.
   */
  void run(Runnable task);

  /** Queues a task once the delay has elapsed. The task can be cancelled from any thread. */
  Cancellation runAfter(Duration delay, Runnable task);

  /**
   * Offloads work to a worker thread, if one is available. The work must not access the state of
   * the engine. The default implementation runs the work on the thread that requests the result.
   *
   * @return a supplier that may be called at most once. The supplier returns the result or rethrows
   *     the exception of the work, and runs the work itself if no worker has started it.
   */
  default <T> Supplier<T> beside(Supplier<T> work) {
    return work;
  }

  /**
   * Creates a separate scheduler for tasks that may block, such as listeners of the application and
   * calls to a remote storage. A blocked task delays only the later tasks of the same worker. A
   * worker does not need to be closed.
   *
   * <p>The default returns {@link #onOwnThread}. A simulation returns a worker in virtual time.
   *
   * @param name the name of the worker's thread
   * @param failures receives the exceptions that tasks throw; later tasks still run
   */
  default Scheduler newWorker(String name, Consumer<Throwable> failures) {
    return onOwnThread(name, failures);
  }

  /**
   * Blocks until a future is done or a timeout has elapsed. Every blocking call of Pleach waits
   * through this method, which must not be called from a task of this scheduler.
   *
   * <p>The default parks the calling thread. A scheduler that has no thread of its own, such as a
   * simulation, runs its pending tasks here instead.
   *
   * @return true if the future is done, normally or exceptionally
   * @throws InterruptedException if the calling thread is interrupted while it waits
   */
  default boolean await(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
    try {
      future.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | CancellationException | TimeoutException _) {
      return future.isDone();
    }
  }

  /**
   * Returns a scheduler that runs on one daemon thread. The thread exits while it is idle, so the
   * scheduler does not need to be closed.
   *
   * @param name the name of the thread
   * @param failures receives the exceptions that tasks throw; later tasks still run
   */
  static Scheduler onOwnThread(String name, Consumer<Throwable> failures) {
    return new OwnThread(name, failures);
  }

  /** Cancels a delayed task that has not started yet. */
  interface Cancellation {
    /** Cancels the task. The method is idempotent. */
    void cancel();
  }
}
