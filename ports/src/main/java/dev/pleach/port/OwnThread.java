package dev.pleach.port;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs tasks on one dedicated daemon thread, which exits while it is idle. {@link
 * Scheduler#onOwnThread} creates the instances.
 */
final class OwnThread implements Scheduler {
  private static final long IDLE_SECONDS_MAX = 1;

  private final ScheduledThreadPoolExecutor executor;
  private final Consumer<Throwable> failures;

  OwnThread(String name, Consumer<Throwable> failures) {
    this.failures = failures;
    executor =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, name);
              thread.setDaemon(true);
              return thread;
            });
    executor.setRemoveOnCancelPolicy(true);
    executor.setKeepAliveTime(IDLE_SECONDS_MAX, TimeUnit.SECONDS);
    executor.allowCoreThreadTimeOut(true);
  }

  @Override
  public void run(Runnable task) {
    executor.execute(() -> runSafely(task));
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    long nanos = TimeUnit.NANOSECONDS.convert(delay); // saturates, whereas Duration.toNanos throws
    Future<?> waiting = executor.schedule(() -> runSafely(task), nanos, TimeUnit.NANOSECONDS);
    return () -> waiting.cancel(false);
  }

  private void runSafely(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      failures.accept(e);
    }
  }
}
