package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Searches a scope for documents that have changed after a commit. The search follows the change
 * log, so the search also finds the edits that are made meanwhile. Must be used only on the engine
 * thread.
 */
final class ChangeSearch {
  /** The commit sequence number that stands for a scope that was never sent. */
  static final long NEVER = -1;

  private static final int PAGE_SIZE = 256;

  private final JobRunner jobs;
  private final LocalStore local;

  ChangeSearch(JobRunner jobs, LocalStore local) {
    this.jobs = jobs;
    this.local = local;
  }

  CompletionStage<Boolean> isUnchanged(ScopeId scope, long sentUpTo, Predicate<DocumentId> filter) {
    return runIfUnchanged(scope, sentUpTo, filter, () -> CompletableFuture.completedFuture(true));
  }

  /**
   * Completes with false if a matching document has changed after a commit, and otherwise with the
   * result of an action. No commit comes between the end of the search and the action.
   */
  CompletionStage<Boolean> runIfUnchanged(
      ScopeId scope,
      long sentUpTo,
      Predicate<DocumentId> filter,
      Supplier<CompletionStage<Boolean>> action) {
    ChangeLog log = new ChangeLog(local.store().indexes());
    Position[] position = {sentUpTo == NEVER ? Position.START : ChangeLog.positionAfter(sentUpTo)};
    List<CompletionStage<Boolean>> result = new ArrayList<>(1);
    BackgroundJob search =
        () -> {
          Changes page = log.changes(scope, position[0], PAGE_SIZE);
          position[0] = page.next();
          if (page.documents().isEmpty()) {
            result.add(action.get());
          } else if (page.documents().stream().anyMatch(filter)) {
            result.add(CompletableFuture.completedFuture(false));
          }
          return result.isEmpty();
        };
    return jobs.runNow(JobRunner.Policy.CONTINUOUS, search).thenCompose(_ -> result.get(0));
  }
}
