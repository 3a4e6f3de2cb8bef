package dev.pleach.adapter.webrtc.internal.jvm;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of serial executors either on a thread pool or inline on the thread that delivers
 * messages. The first task that a thread submits within {@link #runAllowingInline} runs inline, and
 * all other tasks run on the pool. Inline execution avoids a thread switch, which costs as much as
 * all other processing of a small frame.
 *
 * <p>Only one thread at a time may be in {@link #runAllowingInline}: the native thread that
 * delivers messages for all connections of the process. If a serial executor occupies that thread
 * for more than a millisecond, its tasks run on the pool for {@value #PENALTY_FACTOR} times that
 * duration. A slow listener therefore delays its own peer, and uses at most a twentieth of the time
 * of the shared thread.
 */
final class ListenerDispatcher {
  private static final long SLOW_NANOS = 1_000_000;
  private static final int PENALTY_FACTOR = 20;

  private final Executor pool;
  private volatile @Nullable Thread inlineThread;

  ListenerDispatcher(Executor pool) {
    this.pool = pool;
  }

  /**
   * Runs a task, and runs inline the first task that it submits. The caller must not hold a lock.
   */
  void runAllowingInline(Runnable task) {
    inlineThread = Thread.currentThread();
    try {
      task.run();
    } finally {
      inlineThread = null;
    }
  }

  /** Returns the underlying executor for the tasks of one serial executor. */
  Executor newExecutor() {
    return new AdaptiveExecutor();
  }

  private final class AdaptiveExecutor implements Executor {
    /** Belongs to one serial executor, so two threads never write this field at the same time. */
    private volatile long penaltyEndNanos = System.nanoTime();

    @Override
    public void execute(Runnable task) {
      if (Thread.currentThread() != inlineThread) {
        pool.execute(task);
        return;
      }
      long start = System.nanoTime();
      if (start - penaltyEndNanos < 0) {
        pool.execute(task);
        return;
      }
      inlineThread =
          null; // Tasks that this task submits belong to another serial executor, and may be
      // submitted with locks held.
      task.run();
      long now = System.nanoTime();
      if (now - start > SLOW_NANOS) {
        penaltyEndNanos = now + PENALTY_FACTOR * (now - start);
      }
    }
  }
}
