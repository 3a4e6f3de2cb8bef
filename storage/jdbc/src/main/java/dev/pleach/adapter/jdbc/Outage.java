package dev.pleach.adapter.jdbc;

import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A period during which the server is unreachable, from the first failed call until the server
 * responds again.
 */
final class Outage {
  private final long startNanos;
  private final Instant since;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile String reason;

  /**
   * Starts an outage.
   *
   * @param startNanos the {@link System#nanoTime} since which the server has not responded
   */
  Outage(long startNanos, SQLException cause) {
    this.startNanos = startNanos;
    this.since =
        Instant.now().minusNanos(System.nanoTime() - startNanos).truncatedTo(ChronoUnit.SECONDS);
    this.reason = reason(cause);
  }

  /** Returns the first sentence of an exception's message. */
  private static String reason(SQLException cause) {
    return String.valueOf(cause.getMessage()).replaceFirst("(?s)\\.(\\s.*)?$", "");
  }

  /** Updates the reason with the failure of the latest attempt to reach the server. */
  void updateReason(SQLException cause) {
    reason = reason(cause);
  }

  void end() {
    ended.countDown();
  }

  boolean isOver() {
    return ended.getCount() == 0;
  }

  /**
   * Waits for the outage to end. Returns true if the outage ends, or false once the outage has
   * lasted for the given time. An interrupt does not end the wait, and the interrupt status is
   * preserved.
   */
  boolean awaitEnd(long seconds) {
    long end = startNanos + TimeUnit.SECONDS.toNanos(seconds);
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          return ended.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
          isInterrupted = true; // the caller's operation still completes
        }
      }
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns a message with the start time, the cause and the remedy. */
  String message() {
    return ("PostgreSQL has been unreachable since %s (%s): check that the server is"
            + " running; the store resumes automatically when the server responds")
        .formatted(since, reason);
  }
}
