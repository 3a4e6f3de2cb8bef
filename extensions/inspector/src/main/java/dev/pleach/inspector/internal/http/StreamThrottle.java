package dev.pleach.inspector.internal.http;

import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Pauses all endless responses of a server at regular intervals, so that new requests can start.
 *
 * <p>The scheduler of virtual threads is not fair: a carrier thread takes new work only when its
 * current queue is empty. Streams that wake each other, or that always find another event, would
 * keep the carrier threads for as long as the events arrive. {@link Thread#yield} does not help,
 * because it can return the thread to the same queue. Thread-safe.
 */
final class StreamThrottle {
  private static final long INTERVAL_NANOS = Duration.ofMillis(20).toNanos();
  private static final Duration PAUSE = Duration.ofMillis(1);

  private final ReentrantLock lock = new ReentrantLock();
  private volatile long lastPauseNanos = System.nanoTime();

  /**
   * Pauses the current thread if a pause is due. The first such thread sleeps while it holds the
   * lock, so the other streams stop too, and the queues of the carrier threads become empty.
   */
  void pauseIfDue() {
    if (!isDue()) {
      return;
    }
    lock.lock();
    try {
      if (isDue()) {
        Thread.sleep(PAUSE);
        lastPauseNanos = System.nanoTime();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // The next wait or write ends the stream.
    } finally {
      lock.unlock();
    }
  }

  private boolean isDue() {
    return System.nanoTime() - lastPauseNanos >= INTERVAL_NANOS;
  }
}
