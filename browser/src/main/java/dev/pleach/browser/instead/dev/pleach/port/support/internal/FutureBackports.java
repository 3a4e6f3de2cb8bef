package dev.pleach.browser.instead.dev.pleach.port.support.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Replaces the timer thread of {@code FutureBackports} with the timers of the web page. */
public final class FutureBackports {
  private FutureBackports() {}

  public static <T> CompletableFuture<T> failedFuture(Throwable failure) {
    return CompletableFuture.failedFuture(failure);
  }

  public static <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, Duration timeout) {
    return future.completeOnTimeout(value, timeout.toMillis(), TimeUnit.MILLISECONDS);
  }
}
