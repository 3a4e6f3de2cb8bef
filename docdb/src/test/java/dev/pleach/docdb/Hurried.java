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
final class Hurried implements Scheduler, AutoCloseable {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  @Override
  public void run(Runnable task) {
    var unused = runAfter(Duration.ZERO, task);
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    if (delay.compareTo(LONG) >= 0 || thread.isShutdown()) {
      waiting.add(task);
      return () -> waiting.remove(task);
    }
    var timer = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  /** Runs all tasks that were scheduled with a long delay, and waits until they have finished. */
  void passMinutes() {
    List<Runnable> due = List.copyOf(waiting);
    waiting.removeAll(due);
    CompletableFuture.runAsync(() -> due.forEach(Runnable::run), thread).join();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
