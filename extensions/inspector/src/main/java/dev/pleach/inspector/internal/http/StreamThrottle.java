package dev.pleach.inspector.internal.http;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Pauses all endless responses of the process at regular intervals, so that new requests can start.
 *
 * <p>The scheduler of virtual threads is not fair: a carrier thread takes new work only when its
 * current queue is empty. Streams that wake each other, or that always find another event, would
 * keep the carrier threads for as long as the events arrive. {@link Thread#yield} does not help,
 * because it can return the thread to the same queue. Thread-safe.
 */
final class StreamThrottle {
  private static final long INTERVAL_NANOS = Duration.ofMillis(20).toNanos();
  private static final Duration PAUSE = Duration.ofMillis(1);
  private static final ReentrantLock LOCK = new ReentrantLock();
  private static final AtomicLong LAST_PAUSE_NANOS = new AtomicLong(System.nanoTime());

  private StreamThrottle() {}

  /**
   * Pauses the current thread if a pause is due. The first such thread sleeps while it holds the
   * lock, so the other streams stop too, and the queues of the carrier threads become empty.
   */
  static void pauseIfDue() {
    if (!isDue()) {
      return;
    }
    LOCK.lock();
    try {
      if (isDue()) {
        Thread.sleep(PAUSE);
        LAST_PAUSE_NANOS.set(System.nanoTime());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // The next wait or write ends the stream.
    } finally {
      LOCK.unlock();
    }
  }

  private static boolean isDue() {
    return System.nanoTime() - LAST_PAUSE_NANOS.get() >= INTERVAL_NANOS;
  }
}
