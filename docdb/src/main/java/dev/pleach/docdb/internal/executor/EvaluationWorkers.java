package dev.pleach.docdb.internal.executor;

import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Ticker;
import dev.pleach.replica.ReplicaClosedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Runs the evaluations that exceed the {@link EvaluationBudget} on worker threads. Results complete
 * on the engine thread. Evaluations fail when the engine closes. Thread-safe.
 */
public final class EvaluationWorkers {
  private static final int LOCAL_WORKERS_MAX = 8;
  private static final int WRITE_WORKERS_MAX = 64;

  private record Worker(Scheduler thread, AtomicInteger load) {}

  private final EngineInvoker engine;
  private final Scheduler parent;
  private final Ticker ticker;
  private final List<Worker> localWorkers = new ArrayList<>();
  private final List<Worker> peerWorkers = new ArrayList<>();
  private final List<Worker> writeWorkers = new ArrayList<>();
  private volatile boolean isCancelled;

  EvaluationWorkers(EngineInvoker engine, Scheduler parent, Ticker ticker) {
    this.engine = engine;
    this.parent = parent;
    this.ticker = ticker;
  }

  /** Runs an evaluation for a local call, without a time limit. */
  public <T> CompletionStage<T> evaluate(Supplier<T> evaluation) {
    return run(acquire(localWorkers, LOCAL_WORKERS_MAX), this::requireNotCancelled, evaluation);
  }

  /** Runs the search of a write, which continues while the node is closing. */
  <T> CompletionStage<T> search(Supplier<T> search) {
    return run(acquire(localWorkers, LOCAL_WORKERS_MAX), engine::onSearchStep, search);
  }

  /**
   * Runs an evaluation for a peer. All peers share one thread, so peers cannot occupy the workers
   * of local calls.
   *
   * @return empty if the evaluation needs more processor time than the limit
   */
  public <T> CompletionStage<Optional<T>> evaluateForPeer(Duration limit, Supplier<T> evaluation) {
    return run(
        acquire(peerWorkers, 1),
        this::requireNotCancelled,
        () -> within(limit.toNanos(), evaluation));
  }

  /** Runs a task that starts queued writes. Their searches never wait behind an evaluation. */
  void startWrites(Runnable task) {
    Worker worker = acquire(writeWorkers, WRITE_WORKERS_MAX);
    worker
        .thread()
        .run(
            () -> {
              try {
                task.run();
              } finally {
                worker.load().decrementAndGet();
              }
            });
  }

  /** Fails the running and all later evaluations, because the node is closing. */
  void cancelEvaluations() {
    isCancelled = true;
  }

  private void requireNotCancelled() {
    engine.requireNotClosed();
    if (isCancelled) {
      throw new ReplicaClosedException();
    }
  }

  private <T> Optional<T> within(long limitNanos, Supplier<T> evaluation) {
    WorkMeter meter = new WorkMeter(ticker);
    Runnable check =
        () -> {
          if (meter.update() > limitNanos) {
            throw new BudgetExceededException();
          }
        };
    meter.start();
    try {
      return Optional.of(QueryCancellation.run(check, evaluation));
    } catch (BudgetExceededException _) {
      return Optional.empty();
    }
  }

  private synchronized Worker acquire(List<Worker> pool, int sizeMax) {
    if (pool.size() < sizeMax && pool.stream().allMatch(one -> one.load().get() > 0)) {
      pool.add(new Worker(Tasks.newWorker(parent, "pleach-evaluation"), new AtomicInteger()));
    }
    Worker worker = Collections.min(pool, Comparator.comparingInt(one -> one.load().get()));
    worker.load().incrementAndGet();
    return worker;
  }

  private <T> CompletionStage<T> run(Worker worker, Runnable check, Supplier<T> evaluation) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    CompletionStage<T> result =
        outcome
            .handle((_, _) -> worker.load().decrementAndGet())
            .thenCompose(_ -> engine.call(outcome::join));
    worker
        .thread()
        .run(
            () -> {
              try {
                outcome.complete(QueryCancellation.run(check, evaluation));
              } catch (RuntimeException | Error e) {
                outcome.completeExceptionally(e);
              }
            });
    return result;
  }
}
