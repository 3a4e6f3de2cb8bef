package dev.pleach.replica.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.PeerSyncState;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.internal.diagnosis.ProblemDispatcher;
import dev.pleach.replica.internal.feature.attachment.hosting.HostedChunks;
import dev.pleach.replica.internal.feature.remote.StorageWorker;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.dial.Replicators;
import dev.pleach.replica.internal.kernel.event.AttachmentListener;
import dev.pleach.replica.internal.kernel.event.PeerListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.event.ReplicaListener;
import dev.pleach.replica.internal.kernel.event.SyncRequestListener;
import dev.pleach.replica.internal.kernel.event.SyncStateListener;
import dev.pleach.replica.internal.kernel.event.SyncTarget;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scope.ScopeCompleteness;
import dev.pleach.replica.internal.kernel.scope.ScopeCompleteness.State;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.state.SyncStateService;
import dev.pleach.replica.internal.state.peer.Redirects;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Gives the document database access to the sync state. Thread-safe unless a method states
 * otherwise. Results complete on the engine thread.
 */
public final class SyncStates {
  private final EngineExecutor executor;
  private final SyncStateService syncState;
  private final Scopes joinedScopes;
  private final ReplicaEvents events;
  private final LocalCommitQueue commits;
  private final PeerLinks links;
  private final Replicators replicators;
  private final HostedChunks hostedChunks;
  private final Function<DatabaseId, MembersHandle> membersOf;
  private final ProblemDispatcher problems;
  private final List<StorageWorker> storages;

  /**
   * The state of the scopes of one database.
   *
   * @param unsentDocuments for each joined scope, and each left scope with revoked writes, the
   *     documents whose local edits are unconfirmed or revoked
   * @param unsentAttachments the attachments that no other device is known to have
   * @param incomplete the joined scopes that lack documents which this device has requested
   * @param lastSync the oldest of the last syncs of the scopes
   * @param reason why the database does not sync
   * @param isInLocalFolder true if a folder on this device has everything that is unsent
   * @param isCurrent true if the scopes show all changes of the connected peers or remote storages
   * @param hasOnlyKey true if no recovery link, backup or other device could decrypt the database
   */
  public record Summary(
      Map<ScopeId, Long> unsentDocuments,
      long unsentAttachments,
      Set<ScopeId> incomplete,
      Optional<Instant> lastSync,
      Optional<SyncReason> reason,
      boolean isInLocalFolder,
      boolean isCurrent,
      boolean hasOnlyKey) {
    /** Returns true if other holders have confirmed all documents and attachments. */
    public boolean isSent() {
      return unsentAttachments == 0 && unsentDocuments.values().stream().allMatch(one -> one == 0);
    }

    /** Returns true if the work would survive the loss of this device. */
    public boolean isSaved() {
      return isSent() && !hasOnlyKey;
    }
  }

  SyncStates(
      EngineExecutor executor,
      SyncStateService syncState,
      Scopes joinedScopes,
      ReplicaEvents events,
      LocalCommitQueue commits,
      PeerLinks links,
      Replicators replicators,
      HostedChunks hostedChunks,
      Function<DatabaseId, MembersHandle> membersOf,
      ProblemDispatcher problems,
      List<StorageWorker> storages) {
    this.executor = executor;
    this.syncState = syncState;
    this.joinedScopes = joinedScopes;
    this.events = events;
    this.commits = commits;
    this.links = links;
    this.replicators = replicators;
    this.hostedChunks = hostedChunks;
    this.membersOf = membersOf;
    this.problems = problems;
    this.storages = storages;
  }

  private ScopeCompleteness completeness() {
    return syncState.completeness();
  }

  /**
   * Returns true if this device has created a scope, or has received the scope from a complete
   * source.
   */
  public boolean isComplete(ScopeId scope) {
    return completeness().isComplete(scope);
  }

  /**
   * Returns true if a scope is complete, or was in use before an upgrade that could not prove its
   * completeness. An application does not wait for the initial sync of such a scope.
   */
  public boolean isUsable(ScopeId scope) {
    return completeness().isUsable(scope);
  }

  /**
   * Returns true for a joined scope, even while the scope is leaving. Must be called on the engine
   * thread.
   */
  public boolean isSyncing(ScopeId scope) {
    return joinedScopes.find(scope).isPresent();
  }

  /** Returns true for a scope that has always been complete on this device. */
  public boolean isCreatedHere(ScopeId scope) {
    return !completeness().hasRecord(scope);
  }

  /**
   * Returns true if this device has created a scope that another device may have created earlier.
   */
  public boolean isTentative(ScopeId scope) {
    return completeness().stateOf(scope) == State.TENTATIVE;
  }

  /**
   * Declares a scope as incomplete, unless this device has had the scope before. The next join
   * stores the state. Must be called on the engine thread.
   */
  public void expectData(ScopeId scope, boolean isTentative) {
    StateRecord _ =
        completeness().initialize(scope, isTentative ? State.TENTATIVE : State.INCOMPLETE);
  }

  /** Durably declares a scope as incomplete, unless this device has or has had the scope. */
  public CompletionStage<Void> expectData(ScopeId scope) {
    return initialize(scope, State.INCOMPLETE);
  }

  /** Like {@link #expectData(ScopeId)}, for a scope that may not exist on any other device. */
  public CompletionStage<Void> expectAnySource(ScopeId scope) {
    return initialize(scope, State.AWAITING_ANY_SOURCE);
  }

  private CompletionStage<Void> initialize(ScopeId scope, State state) {
    return run(
        () -> {
          if (joinedScopes.find(scope).isEmpty() && !completeness().hasRecord(scope)) {
            completeness().set(scope, state);
          }
        });
  }

  /**
   * Completes with false if a sync of a database has nothing to try: this device has no remote
   * storage, and is offline or has no way to a peer of the database.
   *
   * @param hasRelay true if the peers may find this device through a relay
   */
  public CompletionStage<Boolean> maySync(ScopeId commonScope, boolean hasRelay) {
    return executor.call(
        () -> !storages.isEmpty() || syncState.mayReachPeers(commonScope, hasRelay));
  }

  /**
   * Records durably whether a database is meant to have a host. A sync of all databases then does
   * not count as delivered while only this device has the database.
   */
  public CompletionStage<Void> setHostingRequested(ScopeId commonScope, boolean isRequested) {
    return run(() -> syncState.sharedDatabases().setHostingRequested(commonScope, isRequested));
  }

  /** Records durably that a new invite for archives is in no finished backup yet. */
  public CompletionStage<Void> recordBackupStart(DatabaseId database) {
    return run(() -> syncState.logs().recordBackupStart(database));
  }

  /** Records durably that a finished backup has the invites for archives of private databases. */
  public CompletionStage<Void> recordBackupEnd(List<DatabaseId> databases) {
    return run(
        () -> {
          if (syncState.logs().recordBackupEnd(databases)) {
            events.notifySyncStateListeners(SyncStateListener::syncStateChanged);
          }
        });
  }

  /** Sets the completeness of a scope durably. */
  public CompletionStage<Void> setComplete(ScopeId scope, boolean isComplete) {
    return run(() -> completeness().set(scope, isComplete ? State.COMPLETE : State.INCOMPLETE));
  }

  /** Makes the syncs of this device and of its peers wait for work that may join scopes. */
  public <T> CompletionStage<T> trackJoin(CompletionStage<T> work) {
    syncState.work().addJoin(work);
    return work;
  }

  /** Does what {@link #trackDownload} does, for work that concerns all matching scopes. */
  public void trackDownloads(Predicate<ScopeId> scopes, CompletionStage<?> work) {
    syncState.work().addDownload(scopes, work);
    Stages.onEnd(
        work,
        (_, _) ->
            Stages.ignore(
                run(() -> events.notifySyncStateListeners(SyncStateListener::syncStateChanged))));
  }

  /**
   * Like {@link #summarize(DatabaseId, Set)}, but ignores the revoked writes in the metadata
   * scopes. Such a write, for example the drop of a collection, contains nothing to export.
   */
  public CompletionStage<Summary> summarize(
      DatabaseId database, Set<ScopeId> scopes, Set<ScopeId> metadata) {
    boolean hasStorage = hasWorkingStorage();
    return executor.composeWait(
        () -> {
          commits.tryRecoverInDoubtCommits();
          CompletionStage<Map<ScopeId, List<DocumentId>>> revoked =
              database.isPrivate()
                  ? membersOf.apply(database).ownUncounted()
                  : CompletableFuture.completedFuture(Map.of());
          return revoked.thenCompose(
              all -> {
                Map<ScopeId, List<DocumentId>> writes = new TreeMap<>(all);
                writes.keySet().removeAll(metadata);
                Set<ScopeId> joined = withJoined(database, scopes);
                boolean hasNewerLog = storages.stream().anyMatch(one -> one.hasNewerLog(joined));
                return syncState
                    .summarizer()
                    .summarize(joined, writes, hasStorage, hasReadStorage())
                    .thenApply(
                        summary ->
                            Collections.disjoint(joined, findScopesOverQuota())
                                ? summary
                                : withReason(summary, SyncReason.QUOTA))
                    .thenApply(
                        summary ->
                            hasNewerLog ? withReason(summary, SyncReason.NEWER_PEER) : summary);
              });
        });
  }

  /** Completes with {@link Summary#isSaved} for a database whose catalogue need not be open. */
  public CompletionStage<Boolean> isSaved(DatabaseId database, Set<ScopeId> scopes) {
    return executor
        .call(
            () ->
                database.isPrivate()
                    ? Set.of(
                        joinedScopes.logScopeOf(database),
                        joinedScopes.logs().log(database).catalogue())
                    : Set.<ScopeId>of())
        .thenCompose(metadata -> summarize(database, scopes, metadata))
        .thenApply(Summary::isSaved);
  }

  /** Completes with the joined scopes in which a quota of this device refuses a peer's data. */
  public CompletionStage<List<ScopeMembership>> scopesOverQuota() {
    return executor.call(
        () ->
            findScopesOverQuota().stream()
                .flatMap(scope -> joinedScopes.find(scope).stream())
                .toList());
  }

  private Set<ScopeId> findScopesOverQuota() {
    return problems.quotaRefusals().stream()
        .flatMap(problem -> problem.scope().stream())
        .collect(Collectors.toSet());
  }

  /**
   * Waits until this device has the keys for the initial sync of a scope. The result is false if a
   * key is still missing at the deadline.
   */
  public CompletionStage<Boolean> awaitKeys(ScopeId scope, CompletionStage<Void> deadline) {
    return executor.composeWait(
        () -> {
          CompletableFuture<Boolean> result = new CompletableFuture<>();
          syncState.completeWhenReadable(scope, result);
          Stages.onSuccess(deadline, () -> result.complete(false));
          return result;
        });
  }

  /**
   * Returns the summary of a database that lacks data which this device has refused, or which is in
   * a log of a higher level. That reason takes precedence over all reasons except a removal and a
   * blocked user, because the data may contain the missing acceptance, keys or documents.
   */
  private static Summary withReason(Summary summary, SyncReason reason) {
    return new Summary(
        summary.unsentDocuments(),
        summary.unsentAttachments(),
        summary.incomplete(),
        summary.lastSync(),
        summary
            .reason()
            .filter(one -> one == SyncReason.REMOVED || one == SyncReason.BLOCKED)
            .or(() -> Optional.of(reason)),
        summary.isInLocalFolder(),
        false,
        summary.hasOnlyKey());
  }

  private Set<ScopeId> withJoined(DatabaseId database, Set<ScopeId> scopes) {
    Set<ScopeId> all = new TreeSet<>(scopes);
    all.addAll(joinedScopes.scopesOf(database));
    return all;
  }

  /** Describes the other devices of the members, or the known peers of a public database. */
  public CompletionStage<List<PeerSyncState>> peers(
      DatabaseId database, Set<ScopeId> scopes, Set<ScopeId> metadata, Set<PeerId> devices) {
    return executor.call(
        () -> {
          Set<ScopeId> all = withJoined(database, scopes);
          return syncState
              .peers()
              .describe(
                  all,
                  all.stream()
                      .filter(scope -> !metadata.contains(scope))
                      .collect(Collectors.toSet()),
                  devices);
        });
  }

  /** Works like {@link #watch(Runnable)}, but only for the database with a common scope. */
  public Subscription watch(ScopeId commonScope, Runnable listener) {
    return syncState.watchers().add(Optional.of(commonScope), listener);
  }

  /**
   * Calls a listener on the engine thread when the matching scopes may have a new source of
   * attachments.
   */
  public Subscription watchSources(Consumer<Predicate<ScopeId>> listener) {
    final class SourceObserver implements PeerListener, SyncRequestListener {
      @Override
      public void peerLinked(PeerId peer) {
        listener.accept(scope -> links.shares(peer, scope));
      }

      @Override
      public void syncRequested() {
        listener.accept(_ -> true);
      }
    }
    return listen(new SourceObserver());
  }

  /**
   * Calls a listener on the engine thread when a host frees no attachment of a database, because
   * this device lacks documents.
   */
  public Subscription watchRefusedReleases(Consumer<DatabaseId> listener) {
    return listen(
        new AttachmentListener() {
          @Override
          public void releaseRefused(DatabaseId database) {
            listener.accept(database);
          }
        });
  }

  /**
   * Uploads the attachments of a private database to a connected host. Does nothing for a public
   * database.
   */
  public CompletionStage<UploadOutcome> uploadAttachments(PeerId host, ScopeId commonScope) {
    return executor.composeWait(
        () -> syncState.attachments().uploader().uploadWithMove(host, commonScope));
  }

  /**
   * Downloads the attachments of a database that only one host has. Completes with false if the
   * host may still have the last copy of an attachment.
   */
  public CompletionStage<Boolean> keepLastCopies(
      PeerId host, ScopeId commonScope, Set<ScopeId> scopes) {
    return executor.composeWait(
        () -> syncState.attachments().uploader().keepLastCopies(host, commonScope, scopes));
  }

  /**
   * Tries to download the evicted attachments of the histories of some scopes, and keeps them until
   * a backup has ended.
   */
  public CompletionStage<Void> recallAttachments(
      Predicate<ScopeId> scopes, CompletionStage<?> backup) {
    return executor.composeWait(() -> syncState.recall().recallForBackup(scopes, backup));
  }

  /** Completes with true if a peer has every attachment of a database that this node stores. */
  public CompletionStage<Boolean> hasAllAttachments(
      PeerId peer, ScopeId commonScope, Set<ScopeId> scopes) {
    return executor.composeWait(() -> syncState.attachments().hasAll(peer, commonScope, scopes));
  }

  /**
   * Declares that a joined scope syncs only because this device stores its data. Such a scope need
   * not be complete. The declaration is not durable. Must be called on the engine thread.
   */
  public void markInactive(ScopeId scope, ScopeId catalogue) {
    syncState.inactive().add(scope, catalogue);
  }

  /** Reverts {@link #markInactive}. Must be called on the engine thread. */
  public void markActive(ScopeId scope) {
    syncState.inactive().remove(scope);
  }

  /** Returns true if a connected peer syncs a scope. Must be called on the engine thread. */
  public boolean isSharedWith(PeerId peer, ScopeId scope) {
    return links.shares(peer, scope);
  }

  /** Returns the hosts of the last redirect that this device has followed or recorded. */
  public CompletionStage<List<PeerAddress>> redirectOf(ScopeId commonScope) {
    return executor.call(() -> syncState.redirectOf(commonScope));
  }

  /** Withdraws the confirmations of a peer that has deleted its copy of a database. */
  public CompletionStage<Void> withdrawConfirmations(PeerId peer, ScopeId commonScope) {
    return run(() -> syncState.withdraw(peer, commonScope));
  }

  /** Returns the record with which this device names the hosts of a database after leaving it. */
  public StateRecord redirectRecord(ScopeId commonScope, List<PeerAddress> hosts) {
    return Redirects.record(commonScope, hosts);
  }

  /** Returns the membership of a joined scope. Must be called on the engine thread. */
  public Optional<ScopeMembership> membershipOf(ScopeId scope) {
    return joinedScopes.find(scope);
  }

  /**
   * Returns the size of the attachments that this node hosts for a private database. Must be called
   * on the engine thread.
   */
  public long hostedAttachmentBytes(DatabaseId database) {
    return hostedChunks.chargedBytes(joinedScopes.logScopeOf(database));
  }

  private Subscription listen(ReplicaListener listener) {
    events.addObserver(listener);
    return () -> events.removeObserver(listener);
  }

  /**
   * Returns the only peers that may accept data for a deletion, or an empty set for the default.
   */
  public CompletionStage<Set<PeerId>> storagePeers() {
    return executor.call(syncState.policy()::storagePeers);
  }

  /** Replaces the {@link #storagePeers} durably. */
  public CompletionStage<Void> setStoragePeers(Set<PeerId> peers) {
    Set<PeerId> copy = Set.copyOf(peers);
    return run(() -> syncState.setStoragePeers(copy));
  }

  /**
   * Adds a replicator on behalf of a database. Does not change a replicator of the application.
   *
   * @param commonScope identifies the database
   * @param isHint true if a sync does not need this peer when another peer has the database
   */
  public CompletionStage<Void> addReplicator(
      PeerAddress address, ScopeId commonScope, boolean isHint) {
    return run(() -> replicators.addForDatabase(address, commonScope, isHint));
  }

  /**
   * Stops dialling a peer on behalf of a database. Other databases and the application keep their
   * replicators.
   */
  public CompletionStage<Void> removeReplicator(PeerId peer, ScopeId commonScope) {
    return run(() -> replicators.removeOwner(peer, commonScope));
  }

  /** Removes the replicators that exist only for the scopes of a deleted database. */
  public CompletionStage<Void> removeReplicators(Set<ScopeId> scopes) {
    return run(() -> replicators.removeScopes(scopes));
  }

  private CompletionStage<Void> run(Runnable action) {
    return executor
        .call(
            () -> {
              action.run();
              return true;
            })
        .thenAccept(_ -> {});
  }

  boolean hasWorkingStorage() {
    return storages.stream().anyMatch(storage -> storage.status().trouble().isEmpty());
  }

  private boolean hasReadStorage() {
    return storages.stream()
        .filter(storage -> storage.unreadLog(SyncTarget.ALL).isEmpty())
        .map(StorageWorker::status)
        .anyMatch(status -> status.trouble().isEmpty() && status.lastSync().isPresent());
  }
}
