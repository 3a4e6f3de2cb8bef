package dev.pleach.port.support;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A small thread pool on which an adapter calls its listeners. Threads are created on demand, exit
 * when they are idle, and have all terminated when {@link #close} returns. Tasks run in no
 * guaranteed order. Use a {@link Lane} on top of this executor to run tasks serially.
 */
public final class CallbackThreads implements Executor, AutoCloseable {
  private static final int THREADS_MAX = 4;
  private static final int IDLE_SECONDS_MAX = 5;
  private static final int CLOSE_SECONDS_MAX = 5;

  private final JoinableThreads threads;
  private final ThreadPoolExecutor pool;

  /**
   * Creates a pool with one thread per processor, but at least two and at most four threads.
   *
   * @param name the prefix of the thread names, to which a number is appended
   */
  public CallbackThreads(String name) {
    int size = Math.min(THREADS_MAX, Math.max(2, Runtime.getRuntime().availableProcessors()));
    threads = new JoinableThreads(name);
    pool =
        new ThreadPoolExecutor(
            size, size, IDLE_SECONDS_MAX, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    pool.allowCoreThreadTimeOut(true);
  }

  /**
   * Runs a task on one of the threads.
   *
   * @throws java.util.concurrent.RejectedExecutionException if called after {@link #close}
   */
  @Override
  public void execute(Runnable task) {
    pool.execute(task);
  }

  /**
   * Runs the tasks that were already submitted, and waits up to {@value #CLOSE_SECONDS_MAX} seconds
   * for each thread to terminate. A thread of this pool that calls this method does not wait for
   * itself. An interrupt ends the wait, and the interrupt flag stays set.
   */
  @Override
  public void close() {
    pool.shutdown();
    threads.join(CLOSE_SECONDS_MAX);
  }
}
