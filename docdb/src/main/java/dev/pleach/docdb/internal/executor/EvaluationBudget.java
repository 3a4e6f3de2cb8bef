package dev.pleach.docdb.internal.executor;

import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.port.Ticker;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Limits the time that one task of the engine spends on filters and expressions. An evaluation must
 * have no side effects, because the evaluation may be stopped and repeated on another thread. Must
 * be used only on the engine thread.
 */
public final class EvaluationBudget {
  /**
   * The budget exceeds the longest counted interval, so a single pause does not exhaust the budget.
   */
  private static final long TASK_NANOS = WorkMeter.INTERVAL_NANOS_MAX * 3 / 2;

  /**
   * A single comparison, such as a filter by id, passes this many check points and is never
   * stopped.
   */
  private static final int FREE_CHECKS = 2;

  private final WorkMeter meter;
  private final IntSupplier currentTask;
  private final Runnable check = this::check;
  private int task;
  private int checks;
  private long limitNanos;

  /**
   * Creates a budget.
   *
   * @param currentTask returns a number that changes with each task of the engine
   */
  public EvaluationBudget(Ticker ticker, IntSupplier currentTask) {
    this.meter = new WorkMeter(ticker);
    this.currentTask = currentTask;
  }

  /** Returns the result of an evaluation, or empty if the budget of the current task ends first. */
  public <T> Optional<T> tryEvaluate(Supplier<T> evaluation) {
    return tryEvaluate(1, evaluation);
  }

  /** Evaluates like {@link #tryEvaluate(Supplier)}, with a multiple of the budget. */
  public <T> Optional<T> tryEvaluate(long multiple, Supplier<T> evaluation) {
    resetInNewTask();
    limitNanos = multiple * TASK_NANOS;
    checks = 0;
    meter.start();
    try {
      return Optional.of(QueryCancellation.run(check, evaluation));
    } catch (BudgetExceededException _) {
      return Optional.empty();
    } finally {
      meter.update();
    }
  }

  /**
   * Runs a part of an evaluation that must not be stopped, such as a merge that calls a write rule.
   */
  public <T> T withoutLimit(Supplier<T> work) {
    long limit = limitNanos;
    limitNanos = Long.MAX_VALUE;
    try {
      return work.get();
    } finally {
      limitNanos = limit;
    }
  }

  /** Returns the time of the evaluations in the current task. */
  public long spentNanos() {
    resetInNewTask();
    return meter.nanos();
  }

  public boolean isExhausted() {
    return spentNanos() > TASK_NANOS;
  }

  private void resetInNewTask() {
    if (task != currentTask.getAsInt()) {
      task = currentTask.getAsInt();
      meter.reset();
    }
  }

  private void check() {
    if (++checks > FREE_CHECKS && meter.update() > limitNanos) {
      throw new BudgetExceededException();
    }
  }
}
