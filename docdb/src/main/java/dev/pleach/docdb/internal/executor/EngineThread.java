package dev.pleach.docdb.internal.executor;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.PartialSync;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the engine's tasks and timers on one thread, and the work passed to {@link #beside} on a
 * worker thread. Both are daemon threads, so a program that does not close its databases can still
 * exit. Thread-safe.
 */
public final class EngineThread implements Scheduler, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EngineThread.class);

  /** Timers share the executor of the tasks, so a due timer can be cancelled until it starts. */
  private final ScheduledThreadPoolExecutor executor =
      new ScheduledThreadPoolExecutor(
          1,
          task -> {
            Thread thread = new Thread(task, "pleach-engine");
            thread.setDaemon(true);
            return thread;
          });

  private final Scheduler worker =
      Scheduler.onOwnThread("pleach-beside", e -> LOG.error("a task failed", e));

  public EngineThread() {
    executor.setRemoveOnCancelPolicy(true);
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public void run(Runnable task) {
    runAfter(Duration.ZERO, task);
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    try {
      Future<?> scheduled =
          executor.schedule(
              () -> Tasks.runAndLogFailure(task),
              TimeUnit.NANOSECONDS.convert(delay),
              TimeUnit.NANOSECONDS);
      return () -> scheduled.cancel(false);
    } catch (RejectedExecutionException _) {
      LOG.debug("dropped a task, because the engine's thread has ended");
      return () -> {};
    }
  }

  @Override
  public <T> Supplier<T> beside(Supplier<T> work) {
    AtomicBoolean isStarted = new AtomicBoolean();
    CompletableFuture<T> result = new CompletableFuture<>();
    worker.run(
        () -> {
          try {
            if (isStarted.compareAndSet(false, true)) {
              result.complete(work.get());
            }
          } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
          }
        });
    return () -> isStarted.compareAndSet(false, true) ? work.get() : joinUnwrapped(result);
  }

  private static <T> T joinUnwrapped(CompletableFuture<T> result) {
    try {
      return result.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException unchecked ? unchecked : e;
    }
  }

  /**
   * Stops the thread after the tasks that are due, and discards the timers that are not due yet.
   */
  @Override
  public void close() {
    executor.shutdown();
  }

  /**
   * Leases the documents of a write. A web page replaces this method, because its only thread
   * cannot wait for peers.
   *
   * @param isEngineTask true if the caller is a task of the engine; only a web page uses the value
   */
  public static CompletionStage<PartialSync.Lease> lease(
      PartialSync sync,
      ScopeId scope,
      List<DocumentName> originalNames,
      CompletionStage<Set<PeerId>> earlierSources,
      boolean isEngineTask) {
    return sync.lease(scope, originalNames, true, earlierSources);
  }
}
