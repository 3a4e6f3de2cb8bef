package dev.pleach.inspector.internal.http;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Tracks the active HTTP requests, so that the server can shut down after the last request
 * completes. A client that gets no response would repeat an operation that may already have been
 * executed.
 *
 * <p>Thread-safe.
 */
final class ActiveRequests {
  /**
   * The time after a response during which the client's next request may be in transit. That
   * request must get an explicit rejection. Otherwise the client would not know whether the request
   * was executed.
   */
  private static final long NEXT_REQUEST_NANOS = 250_000_000;

  private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  /** The threads that are handling a request. */
  private final Set<Thread> active = new HashSet<>();

  /** The threads in {@link #active} whose responses are endless. */
  private final Set<Thread> endless = new HashSet<>();

  private boolean isShuttingDown;
  private long lastWarningNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;
  private long lastResponseNanos = System.nanoTime() - NEXT_REQUEST_NANOS;

  /**
   * Registers a request on the current thread. Returns false if the server is shutting down, in
   * which case the request must not be handled.
   */
  synchronized boolean begin() {
    return !isShuttingDown && active.add(Thread.currentThread());
  }

  /**
   * Marks the response of the current thread as endless. The response continues until the thread is
   * interrupted.
   */
  synchronized void markEndless() {
    endless.add(Thread.currentThread());
    if (isShuttingDown) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns true if the response of the current thread is endless. */
  synchronized boolean isEndless() {
    return endless.contains(Thread.currentThread());
  }

  /** Records that the request of the current thread is complete. */
  synchronized void end() {
    endless.remove(Thread.currentThread());
    active.remove(Thread.currentThread());
    lastResponseNanos = System.nanoTime();
    notifyAll();
  }

  synchronized int count() {
    return active.size();
  }

  /** Returns true at most once a minute, so that rejected requests cannot fill the log. */
  synchronized boolean isOverloadWarningDue() {
    boolean isDue = System.nanoTime() - lastWarningNanos >= WARNING_INTERVAL_NANOS;
    if (isDue) {
      lastWarningNanos = System.nanoTime();
    }
    return isDue;
  }

  synchronized boolean isShuttingDown() {
    return isShuttingDown;
  }

  /**
   * Rejects new requests, interrupts the endless responses and the waiting requests, and waits for
   * the other responses.
   */
  synchronized void shutDown(RequestLimiter limiter, Duration timeout) throws InterruptedException {
    isShuttingDown = true;
    endless.forEach(Thread::interrupt);
    limiter.interruptWaits();
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!active.isEmpty() && awaitChange(deadline)) {
      // A request has completed. Check again.
    }
    while (awaitChange(lastResponseNanos + NEXT_REQUEST_NANOS)) {
      // The grace period has not expired yet.
    }
  }

  /** Waits for a state change. Returns false if the deadline has already passed. */
  private boolean awaitChange(long deadlineNanos) throws InterruptedException {
    long millis = (deadlineNanos - System.nanoTime()) / 1_000_000;
    if (millis > 0) {
      wait(millis);
    }
    return millis > 0;
  }
}
