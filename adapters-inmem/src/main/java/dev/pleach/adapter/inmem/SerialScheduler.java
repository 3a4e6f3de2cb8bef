package dev.pleach.adapter.inmem;

import dev.pleach.port.Scheduler;
import dev.pleach.port.support.Lane;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scheduler that runs tasks one at a time on the threads of an executor that the caller owns.
 * Several schedulers may share one executor, and each scheduler runs its own tasks serially.
 *
 * <p>If a task throws, the exception is reported and the next task runs. {@link #close} stops the
 * scheduler but does not shut down the executor.
 */
public final class SerialScheduler implements Scheduler, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SerialScheduler.class);

  private final ScheduledExecutorService executor;
  private final Lane serialExecutor;

  /** The lock that is held while a task runs. */
  private final ReentrantLock running = new ReentrantLock();

  private volatile boolean isClosed;

  private SerialScheduler(
      ScheduledExecutorService executor, Consumer<? super Throwable> onFailure) {
    this.executor = executor;
    this.serialExecutor = new Lane(ignoringRejections(executor), onFailure::accept);
  }

  /**
   * Returns an executor that delegates to the given executor, and silently drops tasks once that
   * executor has shut down.
   */
  static Executor ignoringRejections(Executor executor) {
    return task -> {
      try {
        executor.execute(task);
      } catch (RejectedExecutionException e) {
        LOG.trace("dropped a task because the executor has shut down", e);
      }
    };
  }

  /** Returns a scheduler that runs tasks on the executor and logs their exceptions as errors. */
  public static SerialScheduler over(ScheduledExecutorService executor) {
    return over(executor, e -> LOG.error("a task failed", e));
  }

  /**
   * Returns a scheduler that runs tasks on the executor.
   *
   * @param onFailure receives the exception of a failed task; it runs serially with the tasks
   */
  public static SerialScheduler over(
      ScheduledExecutorService executor, Consumer<? super Throwable> onFailure) {
    return new SerialScheduler(executor, onFailure);
  }

  @Override
  public void run(Runnable task) {
    serialExecutor.run(
        () -> {
          running.lock();
          try {
            if (!isClosed) {
              task.run();
            }
          } finally {
            running.unlock();
          }
        });
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    AtomicBoolean isDone = new AtomicBoolean();
    Runnable once =
        () -> {
          if (isDone.compareAndSet(false, true)) {
            task.run();
          }
        };
    long nanos =
        TimeUnit.NANOSECONDS.convert(
            delay); // This conversion saturates, whereas Duration.toNanos throws on overflow.
    try {
      Future<?> timer = executor.schedule(() -> run(once), nanos, TimeUnit.NANOSECONDS);
      return () -> {
        isDone.set(true);
        timer.cancel(false);
      };
    } catch (RejectedExecutionException _) {
      return () -> {}; // The executor is shut down, so the task is dropped, as the port specifies.
    }
  }

  /**
   * Stops the scheduler and drops the tasks that have not started. Waits until the running task has
   * finished, unless that task is the caller. Further calls have no effect.
   */
  @Override
  public void close() {
    isClosed = true;
    running.lock(); // Waits for the running task, unless that task is the caller.
    running.unlock();
  }
}
