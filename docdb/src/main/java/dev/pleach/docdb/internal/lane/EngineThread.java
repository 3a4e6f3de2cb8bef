package dev.pleach.docdb.internal.lane;

import dev.pleach.port.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scheduler on a thread of its own, a second one that only keeps time, and a third for work
 * beside the lane, from when there is some. All are daemons: a program that forgets to close its
 * databases can still end, and what was acknowledged is durable.
 */
public final class EngineThread implements Scheduler, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineThread.class);

  private final ExecutorService lane = Executors.newSingleThreadExecutor(named("pleach-engine"));
  private final ExecutorService side = Executors.newSingleThreadExecutor(named("pleach-beside"));
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(named("pleach-timer"));

  /** Creates a worker of a scheduler that logs the exceptions of its tasks. */
  public static Scheduler newWorker(Scheduler parent, String name) {
    return parent.newWorker(name, failure -> LOG.error("a task failed", failure));
  }

  private static ThreadFactory named(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  @Override
  public void run(Runnable task) {
    try {
      lane.execute(() -> runSafely(task));
    } catch (RejectedExecutionException e) {
      LOG.debug("dropped a task: the engine's thread has ended");
    }
  }

  public static void runSafely(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.error("a task failed", e);
    }
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    try {
      Future<?> waiting =
          timer.schedule(
              () -> run(task), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
      return () -> waiting.cancel(false);
    } catch (RejectedExecutionException e) {
      return () -> {};
    }
  }

  @Override
  public <T> Supplier<T> beside(Supplier<T> work) {
    AtomicBoolean isBegun = new AtomicBoolean();
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      side.execute(
          () -> {
            try {
              if (isBegun.compareAndSet(false, true)) {
                result.complete(work.get());
              }
            } catch (RuntimeException | Error e) {
              result.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException e) {
      return work;
    }
    return () -> isBegun.compareAndSet(false, true) ? work.get() : joined(result);
  }

  private static <T> T joined(CompletableFuture<T> result) {
    try {
      return result.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException known ? known : e;
    }
  }

  /** Ends the threads once what was handed in has run; what waits for its time is dropped. */
  @Override
  public void close() {
    timer.shutdownNow();
    side.shutdown();
    lane.shutdown();
  }
}
