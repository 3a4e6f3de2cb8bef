package dev.pleach.docdb.internal.executor;

import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import dev.pleach.replica.ReplicaClosedException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks on the engine thread, and lets callers wait for the results. Waiting on the engine
 * thread itself would deadlock, and is therefore rejected. Thread-safe.
 */
public final class EngineInvoker {
  private final Scheduler scheduler;
  private final TrackingScheduler tracker;
  private final EvaluationBudget budget;
  private final EvaluationWorkers workers;
  private final WriteSequencer writes;
  private final WatchEndNotifier watchEnds = new WatchEndNotifier();
  private final WriteProgress progress = new WriteProgress();
  private volatile boolean closed;

  /** Has a value while the thread is inside {@link #runWrite}. */
  private final ThreadLocal<@Nullable DeferredInterrupt> deferred = new ThreadLocal<>();

  private static final class DeferredInterrupt {
    boolean hasOccurred;
  }

  /**
   * Creates an executor.
   *
   * @param scheduler the replica's scheduler, whose tasks may read from the replica directly
   * @param tracker the scheduler that underlies the replica's scheduler, and that therefore sees
   *     the tasks of both the replica and this executor
   * @param writesQueuedMax the maximum number of unfinished writes of one thread
   * @param editsPerStep the maximum number of edits that the replica commits in one task
   */
  public EngineInvoker(
      Scheduler scheduler,
      TrackingScheduler tracker,
      Ticker ticker,
      int writesQueuedMax,
      int editsPerStep) {
    this.scheduler = scheduler;
    this.tracker = tracker;
    this.budget = new EvaluationBudget(ticker, tracker::tasksStarted);
    this.workers = new EvaluationWorkers(this, tracker, ticker);
    this.writes = new WriteSequencer(this, writesQueuedMax, editsPerStep);
  }

  public WriteSequencer writes() {
    return writes;
  }

  public WriteProgress progress() {
    return progress;
  }

  /** Reports the progress of a search on a worker, and ends the search after {@link #close}. */
  void onSearchStep() {
    requireNotClosed();
    progress.advance();
  }

  public EvaluationBudget budget() {
    return budget;
  }

  public WatchEndNotifier watchEnds() {
    return watchEnds;
  }

  public EvaluationWorkers workers() {
    return workers;
  }

  /**
   * Runs a search without side effects on the calling thread. On the engine thread, a search that
   * exceeds the budget is repeated on a worker.
   */
  public <T> CompletionStage<T> search(Supplier<T> search) {
    progress.advance();
    Optional<T> found = isOnEngineThread() ? budget.tryEvaluate(search) : Optional.of(search.get());
    return found.isPresent()
        ? CompletableFuture.completedFuture(found.get())
        : workers.search(search);
  }

  /** Starts asynchronous work on the engine thread, and completes with the result of the work. */
  public <T> CompletionStage<T> compose(Supplier<CompletionStage<T>> work) {
    return call(work).thenCompose(stage -> stage);
  }

  /** Runs a task on the engine thread. If the task throws, the result fails with that exception. */
  public <T> CompletionStage<T> call(Supplier<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    if (closed) {
      result.completeExceptionally(new ReplicaClosedException());
      return result;
    }
    scheduler.run(
        () -> {
          try {
            result.complete(task.get());
          } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /**
   * Runs a short task on the engine thread, and returns its result. The call blocks, except on the
   * engine thread.
   */
  public <T> T callAndWait(Supplier<T> task) {
    return isOnEngineThread() ? task.get() : await(() -> call(task));
  }

  /** Runs a task on the engine thread, or on the calling thread after {@link #close}. */
  void runEvenIfClosed(Runnable task) {
    if (closed) {
      task.run();
    } else {
      scheduler.run(task);
    }
  }

  /**
   * Starts asynchronous work, and blocks until the work has completed.
   *
   * @throws IllegalStateException if called on the engine thread, in which case the work is not
   *     started, if the scheduler does not run tasks, or if the thread is interrupted outside of
   *     {@link #runWrite}
   * @throws RuntimeException if the work fails with that exception
   */
  public <T> T await(Supplier<? extends CompletionStage<T>> work) {
    requireNotOnEngineThread();
    CompletableFuture<T> result = work.get().toCompletableFuture();
    try {
      waitUntilDone(result, () -> false);
      return result.get();
    } catch (ExecutionException e) {
      throw Tasks.unwrapped(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(
          "interrupted while waiting; the operation continues and may still complete", e);
    }
  }

  /**
   * Like {@link #await}, but returns empty as soon as an interrupt occurs inside {@link #runWrite}.
   * The work then continues in the background.
   */
  public <T> Optional<T> awaitUnlessInterrupted(Supplier<? extends CompletionStage<T>> work) {
    requireNotOnEngineThread();
    CompletableFuture<T> result = work.get().toCompletableFuture();
    DeferredInterrupt interrupt = Objects.requireNonNull(deferred.get(), "not inside runWrite");
    if (interrupt.hasOccurred && !result.isDone()) {
      return Optional.empty();
    }
    try {
      waitUntilDone(result, () -> interrupt.hasOccurred);
    } catch (InterruptedException _) {
      interrupt.hasOccurred = true;
    }
    return result.isDone() ? Optional.of(await(() -> result)) : Optional.empty();
  }

  /** Calls {@link #await} inside {@link #runWrite}. */
  public <T> T awaitWrite(Supplier<? extends CompletionStage<T>> work) {
    return runWrite(() -> await(work));
  }

  /**
   * Runs a call that changes data, so that an interrupt cannot hide the outcome from the caller.
   * Once the call has begun, {@link #await} ignores interrupts, and the interrupt status is set
   * again when the call ends. The call must therefore wait for peers only with a deadline. Calls
   * may be nested. The call starts after the earlier writes of the thread have ended.
   *
   * @throws IllegalStateException if the thread is already interrupted; the call is not run
   */
  public <T> T runWrite(Supplier<T> call) {
    if (deferred.get() != null) {
      writes.awaitEarlierWrites();
      return call.get();
    }
    requireNotInterrupted();
    DeferredInterrupt interrupt = new DeferredInterrupt();
    deferred.set(interrupt);
    try {
      writes.awaitEarlierWrites();
      return call.get();
    } finally {
      deferred.remove();
      if (interrupt.hasOccurred) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Throws an {@link IllegalStateException} if the thread is interrupted, and keeps that status.
   */
  public static void requireNotInterrupted() {
    if (Thread.currentThread().isInterrupted()) {
      throw new IllegalStateException(
          "the thread is interrupted, so the call was not started", new InterruptedException());
    }
  }

  /**
   * Waits in short intervals, and submits an empty task after each idle one. A scheduler that is
   * merely idle runs the empty task, so a long wait for the network is not mistaken for a stalled
   * scheduler.
   */
  private void waitUntilDone(CompletableFuture<?> result, BooleanSupplier isCancelled)
      throws InterruptedException {
    StallDetector detector = new StallDetector(tracker);
    while (!waitForInterval(result) && !isCancelled.getAsBoolean()) {
      requireOpen(result);
      detector.check();
      if (detector.isIdle()) { // A busy engine would shorten the batches of a sync for the task.
        scheduler.run(() -> {});
      }
    }
  }

  private boolean waitForInterval(CompletableFuture<?> result) throws InterruptedException {
    try {
      return scheduler.await(result, StallDetector.CHECK_INTERVAL);
    } catch (InterruptedException e) {
      DeferredInterrupt interrupt = deferred.get();
      if (interrupt == null) {
        throw e;
      }
      interrupt.hasOccurred = true;
      return result.isDone();
    }
  }

  /** Throws an {@link IllegalStateException} if called on the engine thread. */
  public void requireNotOnEngineThread() {
    if (isOnEngineThread()) {
      throw new IllegalStateException(
          "a blocking call on the engine's thread would deadlock; use the Async variant"
              + " of the method, or make the call on another thread");
    }
  }

  /**
   * Throws if this executor is closed and the result is incomplete, because a scheduler that has
   * shut down discards its tasks.
   */
  private void requireOpen(CompletableFuture<?> result) {
    if (closed && !result.isDone()) {
      throw new ReplicaClosedException();
    }
  }

  void requireNotClosed() {
    if (closed) {
      throw new ReplicaClosedException();
    }
  }

  public boolean isOnEngineThread() {
    return tracker.isCurrent();
  }

  /** Returns false inside a write and on the engine thread, where a query ignores interrupts. */
  public boolean isInterruptible() {
    return deferred.get() == null && !isOnEngineThread();
  }

  public void close() {
    closed = true;
    writes.close();
  }
}
