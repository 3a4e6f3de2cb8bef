package dev.pleach.replica.internal.kernel.scheduling;

import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import dev.pleach.port.Ticker;
import dev.pleach.port.support.internal.FutureBackports;
import dev.pleach.replica.ReplicaClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the engine's background jobs. Each step of a job is a separate task, so that calls and peers
 * wait for one step at most. The runner owns the scheduling, the retries and the shutdown of all
 * jobs. Must be used only on the engine thread.
 */
public final class JobRunner {
  private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);

  static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  /** Decides when the next step of a job runs. */
  public enum Policy {
    /** The next step runs after the tasks that are already queued. A failure stops the job. */
    CONTINUOUS,
    /** The job pauses as long as its last step took, so it uses at most half of the engine time. */
    THROTTLED,
    /**
     * Like {@link #CONTINUOUS}, for work that must be done: a step that the store fails is repeated
     * after five seconds, and {@link #finishRequired} waits for the job.
     */
    RETRYING
  }

  private final EngineExecutor executor;
  private final Ticker ticker;
  private final Set<Handle> awaited = new LinkedHashSet<>();

  /** The active jobs with the policy {@link Policy#RETRYING}. */
  private final Set<Handle> required = new LinkedHashSet<>();

  private boolean isClosed;

  public JobRunner(EngineExecutor executor, Ticker ticker) {
    this.executor = executor;
    this.ticker = ticker;
  }

  /** Returns the handle of an idle job. A job that has finished or failed can be started again. */
  public Handle register(Policy policy, BackgroundJob job) {
    return new Handle(policy, job);
  }

  /** Starts a job in a later task, and completes as {@link Handle#whenIdle} does. */
  public CompletableFuture<Void> run(Policy policy, BackgroundJob job) {
    Handle handle = register(policy, job);
    handle.start();
    return handle.whenIdle();
  }

  /** Runs the first step of a job at once, and completes as {@link Handle#whenIdle} does. */
  public CompletableFuture<Void> runNow(Policy policy, BackgroundJob job) {
    Handle handle = register(policy, job);
    handle.setActive(true);
    CompletableFuture<Void> result = handle.whenIdle();
    handle.runStep();
    return result;
  }

  /** Returns a job whose step repeats very short steps until the task's time slice is used up. */
  public BackgroundJob timeSliced(BackgroundJob job) {
    return () -> {
      boolean hasMore = job.step();
      while (hasMore && !executor.isTimeUp()) {
        hasMore = job.step();
      }
      return hasMore;
    };
  }

  /**
   * Ends the delays of the active {@link Policy#RETRYING} jobs, and completes when each of these
   * jobs has once had no more work. Fails as {@link Handle#whenIdle} does.
   */
  public CompletableFuture<Void> finishRequired() {
    return CompletableFuture.allOf(
        List.copyOf(required).stream().map(Handle::finish).toArray(CompletableFuture<?>[]::new));
  }

  /** Stops all jobs, and fails all who wait for a job with {@link ReplicaClosedException}. */
  public void close() {
    isClosed = true;
    List.copyOf(awaited).forEach(handle -> handle.failWaiters(new ReplicaClosedException()));
  }

  /** Starts one job and waits for the job. */
  public final class Handle {
    private final Policy policy;
    private final BackgroundJob job;
    private final List<CompletableFuture<Void>> waiters = new ArrayList<>();

    /** True while a step is scheduled or running. */
    private boolean isActive;

    /** The delay of a start that was requested since the last step began. */
    private Optional<Duration> restart = Optional.empty();

    /** The timer of a step that waits for a delay. */
    private Optional<Scheduler.Cancellation> timer = Optional.empty();

    /** Completes when a step leaves no work, even if the job then starts again. */
    private Optional<CompletableFuture<Void>> finished = Optional.empty();

    private Handle(Policy policy, BackgroundJob job) {
      this.policy = policy;
      this.job = job;
    }

    /** Makes sure that another step runs. A step that is already scheduled keeps its time. */
    public void start() {
      startAfter(Duration.ZERO);
    }

    /** Like {@link #start}, but an idle job waits for the delay first. */
    public void startAfter(Duration delay) {
      if (isActive) {
        restart = restart.or(() -> Optional.of(delay));
      } else if (!isClosed) {
        schedule(delay);
      }
    }

    /**
     * Completes when the job has no more work, which may be at once. Fails with the exception of
     * the next step that fails, or with {@link ReplicaClosedException}.
     */
    public CompletableFuture<Void> whenIdle() {
      if (isClosed) {
        return FutureBackports.failedFuture(new ReplicaClosedException());
      }
      CompletableFuture<Void> result = new CompletableFuture<>();
      if (isActive) {
        waiters.add(result);
        awaited.add(this);
      } else {
        result.complete(null);
      }
      return result;
    }

    private CompletableFuture<Void> finish() {
      if (timer.isPresent()) {
        timer.get().cancel();
        timer = Optional.empty();
        schedule(Duration.ZERO);
      }
      CompletableFuture<Void> result = finished.orElseGet(this::whenIdle);
      finished = Optional.of(result);
      return result;
    }

    private void setActive(boolean next) {
      isActive = next;
      if (!next) {
        required.remove(this);
      } else if (policy == Policy.RETRYING) {
        required.add(this);
      }
    }

    private void schedule(Duration delay) {
      setActive(true);
      if (delay.isZero()) {
        executor.run(this::runStep, job);
      } else {
        timer = Optional.of(executor.runAfter(delay, this::runStep));
      }
    }

    private void runStep() {
      if (isClosed) {
        return;
      }
      restart = Optional.empty();
      timer = Optional.empty();
      long startNanos = ticker.nanos();
      boolean hasMore;
      try {
        hasMore = job.step();
      } catch (RuntimeException e) {
        stepFailed(e);
        return;
      }
      if (hasMore) {
        long pauseNanos = policy == Policy.THROTTLED ? ticker.nanos() - startNanos : 0;
        schedule(Duration.ofNanos(Math.max(0, pauseNanos)));
      } else if (restart.isPresent()) {
        schedule(restart.get());
        Optional<CompletableFuture<Void>> waiter = finished;
        finished = Optional.empty();
        waiter.filter(waiters::remove).ifPresent(one -> one.complete(null));
      } else {
        setActive(false);
        takeWaiters().forEach(waiter -> waiter.complete(null));
      }
    }

    private void stepFailed(RuntimeException failure) {
      boolean isAwaited = !waiters.isEmpty();
      boolean isStoreFailure = failure instanceof StoreException;
      setActive(false);
      if (isStoreFailure && policy == Policy.RETRYING) {
        schedule(RETRY_DELAY);
      }
      failWaiters(failure);
      if (isStoreFailure) { // The application's problem listeners get failed commits.
        LOG.debug("a step of a background job failed", failure);
      } else if (!isAwaited) {
        throw failure;
      }
    }

    private void failWaiters(RuntimeException failure) {
      takeWaiters().forEach(waiter -> waiter.completeExceptionally(failure));
    }

    private List<CompletableFuture<Void>> takeWaiters() {
      List<CompletableFuture<Void>> all = List.copyOf(waiters);
      waiters.clear();
      finished = Optional.empty();
      awaited.remove(this);
      return all;
    }
  }
}
