package dev.pleach.replica.internal.engine;

import dev.pleach.dag.member.Role;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.feature.erasure.ErasureApplier;
import dev.pleach.replica.internal.feature.erasure.ScopeRebase;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the rebase of a hidden scope as soon as this device may write. Must be used only on the
 * engine thread.
 */
public final class HiddenScopeRebaser {
  private final JobRunner jobs;
  private final LocalStore local;
  private final Scopes scopes;
  private final ScopeLifecycle lifecycle;
  private final ErasureApplier erasures;

  HiddenScopeRebaser(
      JobRunner jobs,
      LocalStore local,
      Scopes scopes,
      ScopeLifecycle lifecycle,
      ErasureApplier erasures) {
    this.jobs = jobs;
    this.local = local;
    this.scopes = scopes;
    this.lifecycle = lifecycle;
    this.erasures = erasures;
  }

  /** Joins a hidden scope for the time that the rebase of its local edits takes. */
  public CompletionStage<Void> rebaseScope(ScopeMembership hidden, ScopeRebase rebase) {
    if (!rebase.isDue() || local.tombstones().isScopeErased(hidden.scopeId())) {
      return CompletableFuture.completedFuture(null);
    }
    if (hidden
        .closedDatabase()
        .filter(database -> scopes.logs().log(database).role().filter(Role::mayWrite).isEmpty())
        .isPresent()) {
      erasures.postponeRebase(
          hidden.scopeId(),
          () -> {
            Stages.ignore(rebaseScope(hidden, rebase));
          });
      return CompletableFuture.completedFuture(null);
    }
    lifecycle.join(hidden);
    return jobs.run(JobRunner.Policy.CONTINUOUS, rebase)
        .whenComplete((_, _) -> lifecycle.leave(hidden.scopeId()));
  }
}
