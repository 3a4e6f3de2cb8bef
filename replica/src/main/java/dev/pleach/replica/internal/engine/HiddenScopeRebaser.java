package dev.pleach.replica.internal.engine;

import dev.pleach.dag.Cid;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.feature.erasure.ErasureApplier;
import dev.pleach.replica.internal.feature.erasure.ScopeRebase;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the rebase of a hidden scope as soon as this device may write, and again after each change
 * of the member log. Must be used only on the engine thread.
 */
public final class HiddenScopeRebaser {
  private final JobRunner jobs;
  private final Scopes scopes;
  private final ScopeLifecycle lifecycle;
  private final ErasureApplier erasures;
  private final RestoredDocumentSource source;
  private CompletionStage<Void> lastRun = CompletableFuture.completedFuture(null);

  HiddenScopeRebaser(
      JobRunner jobs,
      Scopes scopes,
      ScopeLifecycle lifecycle,
      ErasureApplier erasures,
      RestoredDocumentSource source) {
    this.jobs = jobs;
    this.scopes = scopes;
    this.lifecycle = lifecycle;
    this.erasures = erasures;
    this.source = source;
  }

  /**
   * Completes when the local edits are rebased. The edits of other authors follow after the next
   * sync of the restored scope.
   *
   * @param checkedHeads the heads of the member log at the previous call
   */
  public CompletionStage<Void> rebaseScope(
      ScopeMembership hidden, ScopeRebase rebase, List<Cid> checkedHeads) {
    if (rebase.isNeeded()) {
      List<Cid> heads = scopes.access(rebase.restored()).memberLogHeads();
      erasures.postponeRebase(
          hidden.scopeId(), () -> Stages.ignore(rebaseScope(hidden, rebase, heads)));
      if (!heads.equals(checkedHeads)) {
        CompletionStage<Void> own = enqueue(hidden, rebase, false);
        Stages.onResult(
            source.awaitSync(rebase.restored()), _ -> Stages.ignore(enqueue(hidden, rebase, true)));
        return own;
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  private CompletionStage<Void> enqueue(
      ScopeMembership hidden, ScopeRebase rebase, boolean isSynced) {
    lastRun = lastRun.exceptionally(_ -> null).thenCompose(_ -> run(hidden, rebase, isSynced));
    return lastRun;
  }

  /** Joins the hidden scope for the time of the run. */
  private CompletionStage<Void> run(ScopeMembership hidden, ScopeRebase rebase, boolean isSynced) {
    if (!rebase.isNeeded()
        || !scopes.access(rebase.restored()).mayWrite()
        || (isSynced ? source.isPartial(rebase.restored()) : !rebase.isDue())) {
      return CompletableFuture.completedFuture(null);
    }
    lifecycle.join(hidden);
    return jobs.run(JobRunner.Policy.CONTINUOUS, rebase.newRun(isSynced))
        .whenComplete(
            (_, _) -> {
              if (rebase.isHidden()) {
                lifecycle.leave(hidden.scopeId());
              }
            });
  }
}
