package dev.pleach.replica.internal.kernel.scheduling;

import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Creates the schedulers for tasks that may block, and waits for results. Thread-safe. */
public final class Workers {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(Workers.class);
  private static final String NAME = "pleach-replica";
  private static final Duration WAIT_INTERVAL = Duration.ofMinutes(1);

  private Workers() {}

  /** Returns a new {@linkplain Scheduler#newWorker worker} that logs the failures of its tasks. */
  public static Scheduler newWorker(Scheduler parent) {
    return parent.newWorker(NAME, Workers::log);
  }

  private static void log(Throwable failure) {
    WARNINGS.error("a task failed", failure);
  }

  /** Returns an executor that runs up to {@code size} tasks at a time on new workers. */
  public static Executor newPool(Scheduler parent, int size) {
    return new Pool(parent, size);
  }

  /** Waits until a future is done, and preserves the interrupt status of the thread. */
  public static void awaitUninterruptibly(Scheduler scheduler, CompletableFuture<?> future) {
    while (!future.isDone()) {
      awaitUninterruptibly(scheduler, future, WAIT_INTERVAL);
    }
  }

  /** Waits until a future is done or the timeout has elapsed. An interrupt restarts the timeout. */
  public static void awaitUninterruptibly(
      Scheduler scheduler, CompletableFuture<?> future, Duration timeout) {
    try {
      scheduler.await(future, timeout);
    } catch (InterruptedException _) {
      try {
        awaitUninterruptibly(scheduler, future, timeout);
      } finally {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static final class Pool implements Executor {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<Scheduler> idle = new ArrayDeque<>();
    private final Lock lock = new ReentrantLock();

    Pool(Scheduler parent, int size) {
      for (int i = 0; i < size; i++) {
        idle.add(newWorker(parent));
      }
    }

    @Override
    public void execute(Runnable task) {
      lock.lock();
      try {
        Optional.ofNullable(idle.poll())
            .ifPresentOrElse(worker -> start(worker, task), () -> tasks.add(task));
      } finally {
        lock.unlock();
      }
    }

    private void start(Scheduler worker, Runnable task) {
      worker.run(
          () -> {
            try {
              task.run();
            } finally {
              release(worker);
            }
          });
    }

    private void release(Scheduler worker) {
      lock.lock();
      try {
        Optional.ofNullable(tasks.poll())
            .ifPresentOrElse(task -> start(worker, task), () -> idle.push(worker));
      } finally {
        lock.unlock();
      }
    }
  }
}
