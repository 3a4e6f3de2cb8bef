package dev.pleach.node.internal.http;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * The requests that are being answered: a server ends behind the last of them, since whoever gets
 * no answer repeats what may have been done. For many threads.
 */
final class OpenRequests {
  /**
   * Time after an answer in which the client's next request may be on its way: it is to be told
   * that nobody takes it, or it would be repeated in doubt.
   */
  private static final long NEXT_REQUEST_NANOS = 250_000_000;

  /** The threads that answer. */
  private final Set<Thread> open = new HashSet<>();

  /** Those among them whose answers have no end. */
  private final Set<Thread> endless = new HashSet<>();

  private boolean isEnding;
  private long lastAnswer = System.nanoTime() - NEXT_REQUEST_NANOS;

  /** Begins to answer a request on this thread; false if the server ends and it may not. */
  synchronized boolean begin() {
    return !isEnding && open.add(Thread.currentThread());
  }

  /** Says that the answer of this thread goes on until the thread is interrupted. */
  synchronized void goOn() {
    endless.add(Thread.currentThread());
    if (isEnding) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns true if the answer of this thread is one that goes on. */
  synchronized boolean isEndless() {
    return endless.contains(Thread.currentThread());
  }

  /** The request of this thread is answered. */
  synchronized void end() {
    endless.remove(Thread.currentThread());
    open.remove(Thread.currentThread());
    lastAnswer = System.nanoTime();
    notifyAll();
  }

  synchronized boolean isEnding() {
    return isEnding;
  }

  /** Lets no request begin any more, ends endless answers, and waits for the others. */
  synchronized void finish(Duration most) throws InterruptedException {
    isEnding = true;
    endless.forEach(Thread::interrupt);
    long deadline = System.nanoTime() + most.toNanos();
    while (!open.isEmpty() && awaitNews(deadline)) {
      // one less
    }
    while (awaitNews(lastAnswer + NEXT_REQUEST_NANOS)) {
      // not yet
    }
  }

  /** Waits until something has changed; false if the time has come. */
  private boolean awaitNews(long nanos) throws InterruptedException {
    long millis = (nanos - System.nanoTime()) / 1_000_000;
    if (millis > 0) {
      wait(millis);
    }
    return millis > 0;
  }
}
