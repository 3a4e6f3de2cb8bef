package dev.pleach.replica.internal.kernel.scheduling;

import dev.pleach.port.ForwardingScheduler;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.ReplicaClosedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs all tasks of the engine on the replica's {@link Scheduler}, one at a time. Thread-safe,
 * except for {@link #isTimeUp}.
 *
 * <p>Every call waits for the running task, so a long job checks {@link #isTimeUp} after each step
 * and continues in a new task.
 *
 * <p>The first {@link Error} that escapes from a task completes {@link #failure}, which stops the
 * replica. After an {@link OutOfMemoryError}, for example, the state in memory is unknown, and
 * further writes could corrupt a store that is still intact.
 */
public final class EngineExecutor implements ForwardingScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(EngineExecutor.class);

  /** The time slice of a task. With its last step, a task takes at most 10 ms. */
  static final long TASK_NANOS = 5_000_000L;

  /** A task that takes longer is logged at debug level. A disk alone may take this long. */
  private static final long DEBUG_LOG_NANOS = 100_000_000L;

  /** A task that takes longer is logged at info level, because users notice the delay. */
  private static final long INFO_LOG_NANOS = 3_000_000_000L;

  private static final long INFO_LOG_INTERVAL_NANOS = 10_000_000_000L;
  private static final Duration CLOSE_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** A longer delay means "never". Schedulers count in nanoseconds, and could overflow. */
  private static final Duration DELAY_MAX = Duration.ofDays(36_500);

  private final Scheduler scheduler;
  private final Ticker ticker;
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final PendingWaits waits = new PendingWaits(this);
  private final Lock deferredLock = new ReentrantLock();
  private volatile @Nullable Thread currentThread;
  private volatile boolean isOpen = true;
  private volatile boolean isInitializing;
  private volatile boolean hasExternalTask;
  private final Deque<Runnable> deferred = new ArrayDeque<>();
  private long taskStartNanos;
  private long lastInfoLogNanos;

  public EngineExecutor(Scheduler scheduler, Ticker ticker) {
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.lastInfoLogNanos = ticker.nanos() - INFO_LOG_INTERVAL_NANOS;
  }

  @Override
  public Scheduler inner() {
    return scheduler;
  }

  /** Runs a task, also after {@link #close}, because closing itself needs tasks. */
  @Override
  public void run(Runnable task) {
    run(task, task);
  }

  /** Runs a task, and names the class of {@code origin} in the log if the task is slow. */
  public void run(Runnable task, Object origin) {
    if (Thread.currentThread() != currentThread) {
      hasExternalTask = true;
    }
    submit(task, origin);
  }

  /**
   * Returns true if a task was submitted from outside the engine since the last {@link
   * #clearExternalTask}, for example by the application. The tasks of {@link #submit} do not count.
   */
  boolean hasExternalTask() {
    return hasExternalTask;
  }

  void clearExternalTask() {
    hasExternalTask = false;
  }

  /** Runs a task that does not count for {@link #hasExternalTask}. */
  void submit(Runnable task, Object origin) {
    if (!defer(task, origin)) {
      scheduler.run(() -> execute(task, origin));
    }
  }

  /**
   * Runs the engine's initialization on the caller's thread. No task starts meanwhile, because the
   * state of the engine is not thread-safe.
   */
  public void initialize(Runnable initialization) {
    isInitializing = true;
    try {
      initialization.run();
    } finally {
      deferredLock.lock();
      try {
        while (!deferred.isEmpty()) {
          scheduler.run(deferred.remove());
        }
        isInitializing = false;
      } finally {
        deferredLock.unlock();
      }
    }
  }

  /** Queues a task and returns true if the initialization is still running. */
  private boolean defer(Runnable task, Object origin) {
    if (!isInitializing) {
      return false;
    }
    deferredLock.lock();
    try {
      return isInitializing && deferred.add(() -> execute(task, origin));
    } finally {
      deferredLock.unlock();
    }
  }

  /** Accepts any delay. A negative delay is treated as zero. */
  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    if (delay.compareTo(DELAY_MAX) > 0) {
      return () -> {};
    }
    return scheduler.runAfter(
        delay.isNegative() ? Duration.ZERO : delay,
        () -> {
          if (!defer(task, task)) {
            execute(task, task);
          }
        });
  }

  /**
   * Runs a task, and completes with the task's result or exception. Fails with {@link
   * ReplicaClosedException} if the executor is closed before the task starts.
   */
  public <T> CompletionStage<T> call(Supplier<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    if (!isOpen) {
      result.completeExceptionally(new ReplicaClosedException());
      return result;
    }
    run(
        () -> {
          try {
            if (!isOpen) {
              throw new ReplicaClosedException();
            }
            result.complete(task.get());
          } catch (VirtualMachineError e) {
            result.completeExceptionally(e);
            throw e;
          } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
          }
        },
        task);
    return result;
  }

  /** Runs a task without a result, like {@link #call}. */
  public CompletionStage<Void> callVoid(Runnable task) {
    return call(() -> {
          task.run();
          return true;
        })
        .thenAccept(_ -> {});
  }

  /** Runs a task that completes the result, then or later. An exception fails the result. */
  public <T> CompletableFuture<T> callWithFuture(Consumer<CompletableFuture<T>> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Stages.ignore(
        call(() -> {
              task.accept(result);
              return true;
            })
            .exceptionally(result::completeExceptionally));
    return result;
  }

  /** Starts a wait like {@link #callWithFuture}. The result fails if this executor closes first. */
  public <T> CompletionStage<T> startWait(Consumer<CompletableFuture<T>> task) {
    return waits.track(callWithFuture(task));
  }

  /** Runs a task that returns a wait. The result fails if this executor closes first. */
  public <T> CompletionStage<T> composeWait(Supplier<CompletionStage<T>> task) {
    return waits.track(call(task).thenCompose(stage -> stage));
  }

  public PendingWaits waits() {
    return waits;
  }

  /**
   * Blocks until a result is done. Must not be called from a task.
   *
   * @throws ReplicaClosedException if the executor closes first, because its last tasks may not run
   */
  public void awaitWhileOpen(CompletableFuture<?> result) throws InterruptedException {
    while (!await(result, CLOSE_CHECK_INTERVAL)) {
      if (!isOpen) {
        throw new ReplicaClosedException();
      }
    }
  }

  /** Returns true if the running task has used its time slice. Only a task may call this method. */
  public boolean isTimeUp() {
    return ticker.nanos() - taskStartNanos >= TASK_NANOS;
  }

  /** Returns true if the caller is a task of this executor. */
  public boolean isOnEngineThread() {
    return Thread.currentThread() == currentThread;
  }

  /** Throws {@link IllegalStateException} unless the caller is a task of this executor. */
  public void assertOnEngineThread() {
    if (!isOnEngineThread()) {
      throw new IllegalStateException(
          "this method must be called from a task of the engine, such as a listener of the"
              + " replica");
    }
  }

  /** Completes, inside the failed task, with the first error that escapes from a task. */
  public CompletionStage<Throwable> failure() {
    return failure.thenApply(error -> error);
  }

  public boolean isOpen() {
    return isOpen;
  }

  /** Makes all pending waits and all further calls fail. */
  public void close() {
    isOpen = false;
    waits.close();
  }

  private void execute(Runnable task, Object origin) {
    Thread outer = currentThread; // A scheduler for tests may run one task inside another.
    currentThread = Thread.currentThread();
    try {
      runTimed(task, origin);
    } catch (Error e) {
      failure.complete(e);
      throw e;
    } finally {
      currentThread = outer;
    }
  }

  private void runTimed(Runnable task, Object origin) {
    taskStartNanos = ticker.nanos();
    try {
      task.run();
    } finally {
      logIfSlow(origin, ticker.nanos());
    }
  }

  private void logIfSlow(Object origin, long now) {
    long nanos = now - taskStartNanos;
    if (nanos >= INFO_LOG_NANOS && now - lastInfoLogNanos >= INFO_LOG_INTERVAL_NANOS) {
      lastInfoLogNanos = now;
      LOG.info(
          "{} blocked the engine thread for {} ms, and all calls waited meanwhile",
          name(origin),
          nanos / 1_000_000);
    } else if (nanos >= DEBUG_LOG_NANOS) {
      LOG.debug("{} blocked the engine thread for {} ms", name(origin), nanos / 1_000_000);
    }
  }

  /** Returns the name of an object's class, or of the class that contains a lambda. */
  private static String name(Object origin) {
    String name = origin.getClass().getName();
    int end = name.indexOf("$$");
    return end < 0 ? name : name.substring(0, end);
  }
}
