package dev.pleach.docdb.internal.query;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses among the plans of a query by a trial, and needs no statistics of the data.
 *
 * <p>In each round, every narrow plan reads more keys. Under a limit, every plan with an order also
 * looks for the results among some documents. The first plan that finishes wins, and keeps what it
 * has read.
 */
final class PlanSelector {
  /** The number of keys of a trial that must not take more than some milliseconds. */
  static final long SHORT_TRIAL_KEYS = 2_048;

  /** The number of keys that a plan may keep in memory if another plan needs no memory. */
  static final long BUFFERED_KEYS_MAX =
      Math.max(SHORT_TRIAL_KEYS, Runtime.getRuntime().maxMemory() / 8_192);

  private static final long FIRST_ROUND_KEYS = 32;

  private final QueryExecution query;
  private final boolean isSorted;

  PlanSelector(QueryExecution query, boolean isSorted) {
    this.query = query;
    this.isSorted = isSorted;
  }

  /**
   * Returns the narrow plan with about the fewest keys. The trials get shorter with each call,
   * because a union can have many terms.
   */
  Plan smallest(List<Plan> plans) {
    return plans.size() == 1
        ? plans.get(0)
        : optimal(plans)
            .or(
                () ->
                    race(plans, Long.MAX_VALUE, SHORT_TRIAL_KEYS - query.statistics().keys / 4)
                        .map(PlanExecutor::plan))
            .orElseGet(() -> guess(plans));
  }

  /**
   * Returns the executor of the best plan. No plan reads more than {@code keysMax} keys in the
   * trial.
   */
  PlanExecutor select(List<Plan> plans, long limit, long keysMax) {
    return optimal(plans)
        .or(() -> unrivalled(plans, limit))
        .map(plan -> new PlanExecutor(plan, query, limit))
        .or(() -> race(plans, limit, keysMax))
        .orElseGet(() -> new PlanExecutor(guess(plans), query, limit));
  }

  /** Returns a plan that reads nothing but the results. */
  private Optional<Plan> optimal(List<Plan> plans) {
    Plan best = null;
    for (Plan plan : plans) {
      if (plan.isExact()
          && isStreaming(plan)
          && !plan.skipsKeys()
          && (best == null || plan.scans().size() < best.scans().size())) {
        best = plan;
      }
    }
    return Optional.ofNullable(best);
  }

  private Optional<Plan> unrivalled(List<Plan> plans, long limit) {
    List<Plan> narrow = new ArrayList<>(plans);
    narrow.removeIf(plan -> !plan.isNarrow());
    if (narrow.size() != 1) {
      return narrow.isEmpty()
              && (plans.size() == 1
                  || limit == Long.MAX_VALUE
                  || plans.stream().filter(Plan::hasOrder).count() < 2)
          ? Optional.of(guess(plans))
          : Optional.empty();
    }
    return Optional.of(narrow.get(0))
        .filter(
            plan ->
                isStreaming(plan)
                    || (!plan.hasDuplicates() && plans.stream().noneMatch(Plan::hasOrder)));
  }

  /** Returns true if the memory of a plan does not depend on the number of documents. */
  private boolean isStreaming(Plan plan) {
    return isSorted ? plan.isInOrder() : !plan.hasDuplicates();
  }

  private Optional<PlanExecutor> race(List<Plan> plans, long limit, long keysMax) {
    List<PlanExecutor> narrow = new ArrayList<>();
    List<Plan> ordered = new ArrayList<>();
    for (Plan plan : plans) {
      if (plan.isNarrow()) {
        narrow.add(new PlanExecutor(plan, query, limit));
      }
      if (plan.hasOrder()) {
        ordered.add(plan.isNarrow() ? 0 : ordered.size(), plan);
      }
    }
    // The likely winners read first.
    narrow.sort(
        Comparator.comparingInt(
            executor -> executor.plan().isExact() ? 0 : executor.plan().isInOrder() ? 1 : 2));
    long documents =
        limit > keysMax ? Long.MAX_VALUE : Math.max(FIRST_ROUND_KEYS, limit + limit / 2);
    long nextDocumentTrial = limit <= FIRST_ROUND_KEYS ? 0 : documents;
    for (long keys = FIRST_ROUND_KEYS; keys <= keysMax; keys *= 2) {
      for (PlanExecutor executor : narrow) {
        if (executor.prefetch(keys)) {
          return Optional.of(executor);
        }
      }
      if (keys >= nextDocumentTrial) {
        for (Plan plan : ordered) {
          Optional<PlanExecutor> finished =
              new PlanExecutor(plan, query, limit).tryWithin(documents);
          if (finished.isPresent()) {
            return finished;
          }
        }
        // A document costs several times as much as a key.
        documents *= 4;
        nextDocumentTrial = 2 * documents;
      }
      if (keys > SHORT_TRIAL_KEYS && keys >= query.scope().documentCount() / 2) {
        break; // A scan of the collection is faster than sorting half of its keys.
      }
    }
    return Optional.empty();
  }

  /** Chooses among plans that are all long, and prefers plans that need little memory. */
  private Plan guess(List<Plan> plans) {
    return Collections.max(
        plans,
        Comparator.comparing(this::isStreaming)
            .thenComparing(plan -> isSorted && plan.hasOrder())
            .thenComparing(plan -> isStreaming(plan) || !plan.hasDuplicates())
            .thenComparing(Plan::isNarrow)
            .thenComparing(Plan::isExact)
            .thenComparing(plan -> plan.isNarrow() ? plan.pointParts() : 0));
  }
}
