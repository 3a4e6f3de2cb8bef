package dev.pleach.replica.internal.state.status;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.internal.feature.partial.PartialSyncService;
import dev.pleach.replica.internal.feature.question.ScopeReporter;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.state.peer.MemberLogStatus;
import dev.pleach.replica.internal.state.peer.PendingWork;
import dev.pleach.replica.internal.state.receipt.DeletionPolicy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Decides whether a scope is complete and current. Must be used only on the engine thread. */
public final class ScopeStatus {
  private final Scopes scopes;
  private final StoredReplica stored;
  private final PeerLinks links;
  private final PartialSyncService partial;
  private final ScopeReporter reporter;
  private final DeletionPolicy policy;
  private final MemberLogStatus logs;
  private final PendingWork work;
  private final InactiveScopes inactive;
  private final Supplier<Set<ScopeId>> waitingScopes;
  private final Function<ScopeMembership, Optional<ScopeId>> commonScopes;

  public ScopeStatus(
      Scopes scopes,
      StoredReplica stored,
      PeerLinks links,
      PartialSyncService partial,
      ScopeReporter reporter,
      DeletionPolicy policy,
      MemberLogStatus logs,
      PendingWork work,
      InactiveScopes inactive,
      Supplier<Set<ScopeId>> waitingScopes,
      Function<ScopeMembership, Optional<ScopeId>> commonScopes) {
    this.scopes = scopes;
    this.stored = stored;
    this.links = links;
    this.partial = partial;
    this.reporter = reporter;
    this.policy = policy;
    this.logs = logs;
    this.work = work;
    this.inactive = inactive;
    this.waitingScopes = waitingScopes;
    this.commonScopes = commonScopes;
  }

  /**
   * Returns true if the scopes show all changes that the sources have.
   *
   * @param hasSource tests whether a peer or a remote storage has sent a whole scope
   */
  public boolean areCurrent(List<ScopeId> all, Predicate<ScopeId> hasSource) {
    return all.stream()
        .filter(scope -> isActive(scope) && !policy.isLeaving(scope))
        .allMatch(
            scope ->
                (partial.isPartial(scope)
                        ? partial.requests().coverage(scope).isComplete()
                        : hasSource.test(scope))
                    && hasEverything(scope)
                    && !reporter.hasStoreFailed(scope)
                    && !waitingScopes.get().contains(scope)
                    && membershipReason(scope).isEmpty());
  }

  /** Returns the scopes in which documents wait for the rest of a transaction. */
  public Set<ScopeId> waitingScopes() {
    return waitingScopes.get();
  }

  /** An inactive scope has to deliver its data, but need not be complete or current. */
  public boolean isActive(ScopeId scope) {
    return !inactive.contains(scope);
  }

  boolean hasEverything(ScopeId scope) {
    return !logs.isUnreadable(scope)
        && !work.isReevaluating(scope)
        && (stored.completeness().isComplete(scope)
            || (partial.isPartial(scope) && partial.wasServed(scope)));
  }

  public Optional<SyncReason> membershipReason(ScopeId scope) {
    return scopes
        .find(scope)
        .filter(ScopeMembership::isMemberLog)
        .flatMap(ScopeMembership::closedDatabase)
        .flatMap(database -> scopes.logs().log(database).join().exclusion());
  }

  boolean lacksSource(ScopeId scope) {
    if (partial.isPartial(scope)) {
      Coverage coverage = partial.requests().coverage(scope);
      return !coverage.isComplete()
          && coverage != Coverage.SYNCING
          && coverage != Coverage.MISSING_KEY
          && !awaitsAbsentDevice(scope, coverage);
    }
    return !stored.completeness().isComplete(scope)
        && !policy.isLeaving(scope)
        && links.peersSharing(scope).stream()
            .allMatch(peer -> reporter.cannotComplete(peer, scope));
  }

  /**
   * Returns true if a partial scope has its documents, and only an absent device can update them.
   * That state is no failure: a host that is not scanned cannot serve a filter, and the rest of a
   * transaction arrives with its author.
   */
  public boolean awaitsAbsentDevice(ScopeId scope, Coverage coverage) {
    return partial.wasServed(scope)
        && (coverage == Coverage.PEER_CANNOT_FILTER
            ? links.peersServingSubscriptions(scope).stream()
                .noneMatch(peer -> scopes.access(scope).isReadableBy(peer.key()))
            : coverage == Coverage.SYNCING && waitingScopes.get().contains(scope));
  }

  public ScopeId commonScopeOf(ScopeId scope) {
    return scopes.commonScopeOf(scope, commonScopes).orElse(scope);
  }
}
