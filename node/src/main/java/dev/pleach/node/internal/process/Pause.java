package dev.pleach.node.internal.process;

import dev.pleach.inspector.internal.text.Failures;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Sleeps between polls of another process, which cannot notify this process of its progress. */
public final class Pause {
  private Pause() {}

  public static void millis(long millis) {
    if (Thread.currentThread().isInterrupted()) {
      throw new Failures.FailedException("interrupted");
    }
    LockSupport.parkNanos(millis * 1_000_000);
  }

  /**
   * Polls until a condition is true.
   *
   * @throws Failures.FailedException if the condition is not true within the timeout
   */
  public static void until(String description, Duration timeout, BooleanSupplier condition) {
    long from = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - from > timeout.toNanos()) {
        throw new Failures.FailedException(
            "timed out after "
                + timeout.toSeconds()
                + " s waiting for the condition: "
                + description);
      }
      millis(20);
    }
  }
}
