package dev.pleach.docdb.internal.executor;

import dev.pleach.docdb.internal.limit.QueryRun;
import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Scheduler.Cancellation;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Records which thread runs a scheduler's task, and how many tasks have started. Thread-safe. */
public final class TrackingScheduler implements ForwardingScheduler {
  private final Scheduler inner;
  private final AtomicInteger tasksStarted = new AtomicInteger();
  private volatile @Nullable Thread current;

  public TrackingScheduler(Scheduler inner) {
    this.inner = inner;
  }

  @Override
  public Scheduler inner() {
    return inner;
  }

  @Override
  public void run(Runnable task) {
    inner.run(() -> track(task));
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    return inner.runAfter(delay, () -> track(task));
  }

  private void track(Runnable task) {
    current = Thread.currentThread();
    tasksStarted.incrementAndGet();
    try {
      QueryRun.runWithoutLimits(task);
    } finally {
      current = null;
    }
  }

  /** Returns true if the calling thread is inside a task. */
  public boolean isCurrent() {
    return Thread.currentThread() == current;
  }

  boolean isRunningTask() {
    return current != null;
  }

  /** Returns the number of started tasks, which may overflow. */
  int tasksStarted() {
    return tasksStarted.get();
  }
}
