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
 * Runs the engine's tasks: one at a time, in the order given, never inside the call that hands them
 * in. So the engine needs no lock and owns no thread. Methods may be called from any thread.
 */
public interface Scheduler {
  /** Runs a task after those handed in before. After the end of the scheduler it is dropped. */
  void run(Runnable task);

  /** Runs a task once the delay has passed, in its turn; to be cancelled from any thread. */
  Cancellation runAfter(Duration delay, Runnable task);

  /**
   * Lets another thread begin work that touches nothing of the engine's, if there is one. Without a
   * way of its own a scheduler leaves the work to whoever asks for its result.
   *
   * @return to be asked once at most: it returns the result or throws what the work threw, and does
   *     the work itself if nobody has begun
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
    } catch (ExecutionException | CancellationException | TimeoutException e) {
      return future.isDone();
    }
  }

  /**
   * Returns a scheduler on one daemon thread, which ends while nothing is to be done: nobody need
   * close it.
   *
   * @param name what the thread is called
   * @param failures told what tasks throw; the next ones run all the same
   */
  static Scheduler onOwnThread(String name, Consumer<Throwable> failures) {
    return new OwnThread(name, failures);
  }

  /** Keeps a task from running, if it has not begun. */
  interface Cancellation {
    /** Cancels; repeating does nothing. */
    void cancel();
  }
}
