package dev.pleach.replica.internal.state.run;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.Direction;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.internal.feature.partial.PartialSyncService;
import dev.pleach.replica.internal.kernel.dial.Replicators;
import dev.pleach.replica.internal.kernel.event.SyncTarget;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.Selection;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.state.peer.MemberLogStatus;
import dev.pleach.replica.internal.state.receipt.DeletionPolicy;
import dev.pleach.replica.internal.state.status.AttachmentDelivery;
import dev.pleach.replica.internal.state.status.ScopeStatus;
import dev.pleach.replica.internal.state.status.SharedDatabases;
import dev.pleach.replica.internal.state.status.UnsentDocuments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Finds the data that a one-time sync has not received or delivered. Must be used only on the
 * engine thread.
 */
public final class GapFinder {
  private static final String ABSENT_PART =
      "only an absent device has the rest of a transaction: connect that device, or remove the"
          + " device if the device is lost";

  private static final String ONLY_COPY =
      "no other device has the database: call hostAt until the call succeeds, or let an invited"
          + " device connect";

  private final Scopes scopes;
  private final StoredReplica stored;
  private final PeerLinks links;
  private final Replicators replicators;
  private final PartialSyncService partial;
  private final DeletionPolicy policy;
  private final UnsentDocuments unsent;
  private final AttachmentDelivery attachments;
  private final MemberLogStatus logs;
  private final SharedDatabases databases;
  private final ScopeStatus status;

  public GapFinder(
      Scopes scopes,
      StoredReplica stored,
      PeerLinks links,
      Replicators replicators,
      PartialSyncService partial,
      DeletionPolicy policy,
      UnsentDocuments unsent,
      AttachmentDelivery attachments,
      MemberLogStatus logs,
      SharedDatabases databases,
      ScopeStatus status) {
    this.scopes = scopes;
    this.stored = stored;
    this.links = links;
    this.replicators = replicators;
    this.partial = partial;
    this.policy = policy;
    this.unsent = unsent;
    this.attachments = attachments;
    this.logs = logs;
    this.databases = databases;
    this.status = status;
  }

  /**
   * Describes what a one-time sync has left undone.
   *
   * @param reasons the scopes that are left without data or without a receiver, each with the
   *     reason
   * @param isDelivered true if other holders have all work in the shared databases
   */
  record Gaps(Map<ScopeId, String> reasons, boolean isDelivered) {}

  /**
   * Finds the gaps of a one-time sync.
   *
   * @param hasSynced tests whether a scope has been in sync with a remote storage or a whole copy
   * @param hasSent tests whether a peer has confirmed all local data of a scope
   */
  CompletableFuture<Gaps> findGaps(
      SyncTarget target,
      List<PeerId> reached,
      boolean hasStorage,
      Predicate<ScopeId> hasSynced,
      Predicate<ScopeId> hasSent) {
    List<Selection> selections =
        new ArrayList<>(reached.stream().map(replicators::selectionFor).toList());
    if (hasStorage) {
      selections.add(Selection.ALL);
    }
    List<ScopeId> unconfirmed = sharedScopes(target).stream().filter(hasSent.negate()).toList();
    return logs.load(joinedScopes(target))
        .thenCompose(_ -> unsent.load(unconfirmed))
        .thenApply(
            _ -> {
              Map<ScopeId, String> gaps = findMissingData(target, selections);
              boolean isDelivered = true;
              for (ScopeId scope : joinedScopes(target)) {
                boolean isSent = isSelected(selections, scope, Direction.PULL);
                Optional<SyncReason> exclusion =
                    status.membershipReason(scope).filter(_ -> !logs.hasSignedOut(scope));
                if (isSent
                    && attachments.awaitsAbsentHost(scope, reached)
                    && !logs.hasSignedOut(scope)) {
                  gaps.putIfAbsent(scope, "attachments are unsent, and no host has been reached");
                }
                isDelivered &=
                    !isShared(target, scope)
                        || (exclusion.isEmpty()
                            && attachments.reportedUnsent(scope).isEmpty()
                            && !logs.owesEntries(scope)
                            && !(stored.isMemberLog(scope) && logs.hasOnlyKey(scope)));
              }
              for (ScopeId scope : unconfirmed) {
                int documents = unsent.in(scope).size();
                isDelivered &= documents == 0;
                if (documents > 0
                    && !hasSynced.test(scope)
                    && (isSelected(selections, scope, Direction.PULL)
                        || logs.hasSignedOut(scope))) {
                  gaps.put(
                      scope, "no peer has accepted the changes of " + documents + " document(s)");
                }
              }
              for (ScopeId scope : sharedScopes(target)) {
                findDatabaseProblem(scope, reached, hasStorage, hasSynced)
                    .ifPresent(problem -> gaps.put(scope, problem));
              }
              return new Gaps(gaps, isDelivered);
            });
  }

  boolean areSharedScopesCurrent(SyncTarget target, Predicate<ScopeId> hasSource) {
    return status.areCurrent(sharedScopes(target), hasSource);
  }

  /** Returns true if this device has signed out of all target databases that a peer shares. */
  boolean hasSignedOutAt(PeerId peer, SyncTarget target) {
    return joinedScopes(target).stream()
        .filter(scope -> links.shares(peer, scope))
        .allMatch(logs::hasSignedOut);
  }

  /** Returns the reason why a whole database does not sync, if a scope is its common scope. */
  private Optional<String> findDatabaseProblem(
      ScopeId scope, List<PeerId> reached, boolean hasStorage, Predicate<ScopeId> hasSynced) {
    if (!hasStorage
        && scope.equals(status.commonScopeOf(scope))
        && !databases.wasEverSynced(scope)) {
      return Optional.of(ONLY_COPY);
    }
    return status
        .membershipReason(scope)
        .filter(_ -> !logs.hasSignedOut(scope))
        .filter(
            _ ->
                hasSynced.test(scope)
                    || reached.stream().anyMatch(peer -> links.shares(peer, scope)))
        .map(SyncReason::remedy);
  }

  /** Returns the scopes that lack data after a one-time sync, each with the reason. */
  private Map<ScopeId, String> findMissingData(SyncTarget target, List<Selection> selections) {
    Map<ScopeId, String> gaps = new TreeMap<>();
    for (ScopeId scope : joinedScopes(target)) {
      if (logs.isUnreadable(scope)) {
        gaps.put(scope, SyncReason.MISSING_KEY.remedy());
      } else if (!stored.completeness().isComplete(scope)
          && !partial.isPartial(scope)
          && !policy.isLeaving(scope)
          && status.isActive(scope)
          && isSelected(selections, scope, Direction.PUSH)) {
        gaps.put(scope, "no source with the whole collection has been reached");
      }
    }
    partial
        .incompleteScopes()
        .forEach(
            (scope, coverage) -> {
              // An admin syncs before a removal, which revokes the writes that this device lacks.
              if (coverage == Coverage.MISSING_KEY) {
                gaps.put(scope, SyncReason.MISSING_KEY.remedy());
              } else if (status.isActive(scope)
                  && (logs.isAdmin(scope) || !status.awaitsAbsentDevice(scope, coverage))) {
                gaps.put(scope, "the coverage of the subscriptions is " + coverage);
              }
            });
    status.waitingScopes().stream()
        .filter(scope -> status.isActive(scope) && logs.isAdmin(scope))
        .forEach(scope -> gaps.putIfAbsent(scope, ABSENT_PART));
    // After a sign-out, this device receives nothing, but must still send its changes.
    gaps.keySet().removeIf(scope -> !target.contains(scope) || logs.hasSignedOut(scope));
    return gaps;
  }

  /** Data that the application withholds with a replicator is no gap. */
  private boolean isSelected(List<Selection> selections, ScopeId scope, Direction opposite) {
    return selections.stream()
        .anyMatch(one -> stored.isSelected(one, scope) && one.direction() != opposite);
  }

  private List<ScopeId> joinedScopes(SyncTarget target) {
    return scopes.scopesOf(target);
  }

  private List<ScopeId> sharedScopes(SyncTarget target) {
    return joinedScopes(target).stream().filter(scope -> isShared(target, scope)).toList();
  }

  /** A local database is no gap either, unless the sync is for that database. */
  private boolean isShared(SyncTarget target, ScopeId scope) {
    return !target.isAll() || databases.isShared(status.commonScopeOf(scope));
  }
}
