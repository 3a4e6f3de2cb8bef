package dev.pleach.port.support;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates daemon threads and can wait for them to terminate. The {@code awaitTermination} method of
 * an executor returns while its last thread is still exiting, so a {@code close} method that
 * guarantees to leave no thread running must join the threads.
 */
public final class JoinableThreads implements ThreadFactory {
  private final String name;
  private final AtomicInteger createdCount = new AtomicInteger();
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

  /**
   * Creates a thread factory.
   *
   * @param name the prefix of the thread names, to which a number is appended
   */
  public JoinableThreads(String name) {
    this.name = name;
  }

  @Override
  public Thread newThread(Runnable task) {
    Thread thread = new Thread(task, name + "-" + createdCount.incrementAndGet());
    thread.setDaemon(true);
    threads.removeIf(old -> old.getState() == Thread.State.TERMINATED);
    threads.add(thread);
    return thread;
  }

  /**
   * Waits until all threads that were created and started so far have terminated. A thread of this
   * factory that calls this method does not wait for itself. An interrupt ends the wait, and the
   * interrupt flag stays set.
   *
   * @param secondsMax the maximum time to wait for each thread
   */
  public void join(int secondsMax) {
    try {
      for (Thread thread : threads) {
        if (!thread.equals(Thread.currentThread())) {
          thread.join(TimeUnit.SECONDS.toMillis(secondsMax));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
