package dev.pleach.replica.internal.engine;

import dev.pleach.dag.Cid;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.ScopeDirectory;
import dev.pleach.replica.internal.feature.erasure.RestoredDocumentChecker;
import dev.pleach.replica.internal.feature.erasure.ScopeRebase;
import dev.pleach.replica.internal.feature.partial.PartialSyncService;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.state.run.InSyncWaits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Syncs the scopes that revoked erasures have hidden, and rebases their edits onto the restored
 * scopes. A hidden scope stays joined, because an unsent or revoked write must still reach an
 * admin. A subscriber joins the scope only to copy its own edits. Must be used only on the engine
 * thread.
 */
public final class HiddenScopeRebaser implements CommitListener {
  private final JobRunner jobs;
  private final Scopes scopes;
  private final ScopeLifecycle lifecycle;
  private final InSyncWaits waits;
  private final PartialSyncService partial;
  private final ScopeDirectory directory;

  /** The heads of the member log at the last check of each scope whose erasure is revoked. */
  private final Map<ScopeId, List<Cid>> restored = new HashMap<>();

  /** The rebases of the joined hidden scopes. */
  private final Map<ScopeId, ScopeRebase> rebases = new TreeMap<>();

  /** The hidden scopes whose next run has not started. */
  private final Set<ScopeId> requested = new HashSet<>();

  private CompletionStage<Void> lastRun = done();

  HiddenScopeRebaser(
      JobRunner jobs,
      Scopes scopes,
      ScopeLifecycle lifecycle,
      InSyncWaits waits,
      PartialSyncService partial,
      ScopeDirectory directory) {
    this.jobs = jobs;
    this.scopes = scopes;
    this.lifecycle = lifecycle;
    this.waits = waits;
    this.partial = partial;
    this.directory = directory;
  }

  /** Lets the application's layer derive the hidden scope, and call {@link #rebaseScope}. */
  void onScopeRestored(ScopeMembership list, ScopeId scope) {
    List<Cid> heads = scopes.access(list.scopeId()).memberLogHeads();
    if (!heads.equals(restored.put(scope, heads))) {
      Stages.ignore(directory.rebaseHiddenEdits(list, scope));
    }
  }

  public boolean isRestored(ScopeId scope) {
    return restored.containsKey(scope);
  }

  /**
   * Completes when the local edits are rebased. The edits of other authors follow after the next
   * sync of the restored scope.
   *
   * @param join joins the hidden scope
   */
  public CompletionStage<Void> rebaseScope(ScopeRebase rebase, Supplier<CompletionStage<?>> join) {
    if (partial.isPartial(rebase.restored())) {
      return rebase.isNeeded() && rebase.isDue()
          ? enqueue(() -> join.get().thenCompose(_ -> run(rebase, false)))
              .whenComplete((_, _) -> leaveIfHidden(rebase))
          : done();
    }
    if (!rebase.isNeeded() && !needsDownload(rebase)) {
      return done();
    }
    return enqueue(() -> join.get().thenCompose(_ -> run(rebase, false)))
        .thenRun(
            () -> {
              rebases.put(rebase.hidden(), rebase);
              runAfterSync(rebase);
            });
  }

  /** An admin needs each hidden scope that a member has created, even without having seen it. */
  private boolean needsDownload(ScopeRebase rebase) {
    LocalMemberLog log = scopes.logOf(rebase.restored()).orElse(null);
    return log != null
        && isRestored(rebase.restored())
        && log.role().filter(Role::mayInvite).isPresent()
        && log.state().scopes().stream()
            .map(secret -> ScopeMembership.closed(secret, log.database()).scopeId())
            .anyMatch(rebase.hidden()::equals);
  }

  private void leaveIfHidden(ScopeRebase rebase) {
    if (rebase.isHidden()) {
      lifecycle.leave(rebase.hidden());
    }
  }

  @Override
  public void changed(CommitEvent change) {
    if (!rebases.isEmpty()
        && (change.from().isPresent() || change.cause() != ChangeCause.COMMITTED)) {
      rebases.values().removeIf(rebase -> scopes.find(rebase.restored()).isEmpty());
      for (ScopeRebase rebase : List.copyOf(rebases.values())) {
        if (change.scope().equals(rebase.hidden())
            || (change.scope().equals(rebase.restored())
                && (change.from().isEmpty() || RestoredDocumentChecker.addsCopy(scopes, change)))) {
          runAfterSync(rebase);
        }
      }
    }
  }

  private void runAfterSync(ScopeRebase rebase) {
    if (scopes.find(rebase.restored()).isPresent() && requested.add(rebase.hidden())) {
      Stages.ignore(
          waits
              .inSync(rebase.restored())
              .handle(
                  (_, failure) ->
                      enqueue(
                          () -> {
                            requested.remove(rebase.hidden());
                            return failure == null ? run(rebase, true) : done();
                          }))
              .thenCompose(run -> run));
    }
  }

  private CompletionStage<Void> enqueue(Supplier<CompletionStage<Void>> work) {
    lastRun = lastRun.exceptionally(_ -> null).thenCompose(_ -> work.get());
    return lastRun;
  }

  private CompletionStage<Void> run(ScopeRebase rebase, boolean isSynced) {
    return rebase.isNeeded()
            && scopes.access(rebase.restored()).mayWrite()
            && (isSynced ? !partial.isPartial(rebase.restored()) : rebase.isDue())
        ? jobs.run(JobRunner.Policy.CONTINUOUS, rebase.newRun(isSynced))
        : done();
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
