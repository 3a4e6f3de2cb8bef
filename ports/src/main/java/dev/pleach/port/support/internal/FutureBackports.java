package dev.pleach.port.support.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Replaces the methods of {@link CompletableFuture} that Android lacks at API level 26. */
public final class FutureBackports {
  private static final ScheduledThreadPoolExecutor TIMER = createTimer();

  private FutureBackports() {}

  /** Replaces {@link CompletableFuture#failedFuture}. */
  public static <T> CompletableFuture<T> failedFuture(Throwable failure) {
    CompletableFuture<T> future = new CompletableFuture<>();
    future.completeExceptionally(failure);
    return future;
  }

  /** Replaces {@link CompletableFuture#completeOnTimeout}, and returns the given future. */
  public static <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration timeout) {
    if (!future.isDone()) {
      var task =
          TIMER.schedule(() -> future.complete(value), timeout.toMillis(), TimeUnit.MILLISECONDS);
      var _ = future.whenComplete((_, _) -> task.cancel(false));
    }
    return future;
  }

  /** Creates a timer whose daemon thread ends a second after the last timeout. */
  private static ScheduledThreadPoolExecutor createTimer() {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "pleach-timeouts");
              thread.setDaemon(true);
              return thread;
            });
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(1, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }
}
