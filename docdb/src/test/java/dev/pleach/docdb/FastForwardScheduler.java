package dev.pleach.docdb;

import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the tasks of an engine on one thread, and runs tasks with a delay of two minutes or
 * more only when the test requests it.
 */
public final class FastForwardScheduler implements Scheduler, AutoCloseable {
  private static final Duration LONG_DELAY = Duration.ofMinutes(2);

  private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
  private final Queue<Runnable> delayedTasks = new ConcurrentLinkedQueue<>();

  @Override
  public void run(Runnable task) {
    var _ = runAfter(Duration.ZERO, task);
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    if (delay.compareTo(LONG_DELAY) >= 0 || executor.isShutdown()) {
      delayedTasks.add(task);
      return () -> delayedTasks.remove(task);
    }
    var timer = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  /** Runs all tasks that were scheduled with a long delay, and waits until they have finished. */
  public void runDelayedTasks() {
    List<Runnable> due = List.copyOf(delayedTasks);
    delayedTasks.removeAll(due);
    CompletableFuture.runAsync(() -> due.forEach(Runnable::run), executor).join();
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
