package dev.pleach.replica.internal.state;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.MissingData;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.StorageStatus;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.internal.dial.Replicators;
import dev.pleach.replica.internal.event.CommitEvent;
import dev.pleach.replica.internal.event.CommitListener;
import dev.pleach.replica.internal.event.ScopeListener;
import dev.pleach.replica.internal.event.SyncRequestListener;
import dev.pleach.replica.internal.event.SyncStateListener;
import dev.pleach.replica.internal.peers.LinkUpdater;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.pool.PoolManager;
import dev.pleach.replica.internal.remote.StorageWorker;
import dev.pleach.replica.internal.scheduling.EngineExecutor;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scope.StoredReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Waits until each peer and each remote storage has synced once, or until a time limit expires. The
 * sync then finishes the background work of this device, and sends what that work has written. Must
 * be used only on the engine thread.
 */
final class OneTimeSync implements CommitListener, ScopeListener, SyncStateListener {
  /** Combines the events of a burst, because a check visits all shared scopes. */
  private static final Duration CHECK_DELAY = Duration.ofMillis(20);

  /** Lets a sync end although documents change all the time. */
  private static final int WORK_ROUNDS_MAX = 4;

  private final EngineExecutor executor;
  private final JobRunner jobs;
  private final StoredReplica stored;
  private final PeerLinks links;
  private final LinkUpdater updater;
  private final PoolManager pools;
  private final Replicators replicators;
  private final PendingWork work;
  private final SyncDiagnosis diagnosis;
  private final BiFunction<PeerId, Runnable, PeerSync> newPeerSync;
  private final IntFunction<List<MissingData>> missing;
  private final List<StorageWorker> storages;
  private final CompletableFuture<SyncResult> result;
  private final Map<PeerId, PeerSync> peers = new TreeMap<>();
  private final Map<StorageWorker, CompletableFuture<StorageStatus>> storageRuns =
      new LinkedHashMap<>();

  /** The scopes with local commits that the peers may have confirmed too early. */
  private final Set<ScopeId> written = new TreeSet<>();

  private CompletableFuture<Void> workRound = CompletableFuture.completedFuture(null);
  private int workRounds;
  private boolean isWorkDue = true;
  private boolean areStoragesDue = true;
  private boolean isCheckScheduled;
  private boolean isAwaitingWork;
  private boolean hasEnded;

  OneTimeSync(
      EngineExecutor executor,
      JobRunner jobs,
      StoredReplica stored,
      PeerLinks links,
      LinkUpdater updater,
      PoolManager pools,
      Replicators replicators,
      PendingWork work,
      SyncDiagnosis diagnosis,
      BiFunction<PeerId, Runnable, PeerSync> newPeerSync,
      IntFunction<List<MissingData>> missing,
      List<StorageWorker> storages,
      CompletableFuture<SyncResult> result) {
    this.executor = executor;
    this.jobs = jobs;
    this.stored = stored;
    this.links = links;
    this.updater = updater;
    this.pools = pools;
    this.replicators = replicators;
    this.work = work;
    this.diagnosis = diagnosis;
    this.newPeerSync = newPeerSync;
    this.missing = missing;
    this.storages = List.copyOf(storages);
    this.result = result;
  }

  void start(Duration timeout) {
    stored.events().addObserver(this);
    Scheduler.Cancellation timer = executor.runAfter(timeout, () -> end(isFinished()));
    var unused =
        result.whenComplete(
            (done, failure) ->
                executor.run(
                    () -> {
                      timer.cancel();
                      stored.events().removeObserver(this);
                      peers.values().forEach(PeerSync::close);
                    }));
    pools.redialAll();
    updater.compareAll();
    stored.events().notifySyncRequestListeners(SyncRequestListener::syncRequested);
    check();
  }

  @Override
  public void syncStateChanged() {
    if (!isCheckScheduled) {
      isCheckScheduled = true;
      var unused = executor.runAfter(CHECK_DELAY, this::check);
    }
  }

  @Override
  public void scopeJoined(ScopeId scope) {
    areStoragesDue = true;
    isWorkDue = true;
    peers.values().forEach(PeerSync::repeatLastQuestion);
    syncStateChanged();
  }

  @Override
  public void scopeLeft(ScopeId scope) {
    syncStateChanged();
  }

  /** An entry in a member log may let two devices share further scopes. */
  @Override
  public void changed(CommitEvent change) {
    if (stored.isMemberLog(change.scope())) {
      repeat(change.scope());
    } else if (workRounds < WORK_ROUNDS_MAX) {
      isWorkDue = true;
      if (!change.added().isEmpty() && change.from().isEmpty()) {
        written.add(change.scope());
      }
    }
    syncStateChanged();
  }

  private void repeat(ScopeId scope) {
    areStoragesDue = true;
    isWorkDue = true;
    peers.values().forEach(peer -> peer.repeat(scope));
  }

  private void startWorkRound() {
    isWorkDue = false;
    workRounds++;
    List<CompletableFuture<?>> all = new ArrayList<>(List.of(jobs.finishRequired()));
    stored
        .events()
        .notifySyncRequestListeners(
            listener -> listener.syncFinishing(one -> all.add(one.toCompletableFuture())));
    workRound =
        CompletableFuture.allOf(all.toArray(new CompletableFuture<?>[0]))
            .whenComplete(
                (done, failure) -> {
                  written.forEach(this::repeat);
                  written.clear();
                  executor.run(this::check);
                });
  }

  private void check() {
    isCheckScheduled = false;
    if (hasEnded || result.isDone()) {
      return;
    }
    try {
      updatePeers();
      updateStorages();
      if (!work.isIdle() && !isAwaitingWork) {
        isAwaitingWork = true;
        var unused =
            work.afterDownloads(Optional.empty())
                .thenRun(
                    () -> {
                      isAwaitingWork = false;
                      syncStateChanged();
                    });
      }
      boolean isDialling =
          links.hasHandshakes() || unsyncedReplicators().anyMatch(one -> one.lastError().isEmpty());
      if (isTransferred() && workRound.isDone() && hasReachedAny()) {
        if (isWorkDue) {
          startWorkRound();
        } else if (!isDialling) {
          end(true);
        }
      }
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  private void updatePeers() {
    for (PeerStatus status : links.status()) {
      if (!status.shared().isEmpty()
          || (peers.containsKey(status.peer()) && !links.hasHandshakes())) {
        peers
            .computeIfAbsent(status.peer(), id -> newPeerSync.apply(id, this::syncStateChanged))
            .update(status);
      }
    }
  }

  private void updateStorages() {
    if (areStoragesDue && storageRuns.values().stream().allMatch(CompletableFuture::isDone)) {
      areStoragesDue = false;
      for (StorageWorker storage : storages) {
        CompletableFuture<StorageStatus> run = storage.sync();
        storageRuns.put(storage, run);
        var unused = run.whenComplete((status, failure) -> executor.run(this::syncStateChanged));
      }
    }
  }

  private boolean isFinished() {
    return isTransferred() && workRound.isDone() && !isWorkDue;
  }

  private boolean isTransferred() {
    return peers.entrySet().stream()
            .allMatch(
                one ->
                    one.getValue().isFinished()
                        || (!one.getValue().hasAnswered() && !links.isLinked(one.getKey())))
        && !areStoragesDue
        && storageRuns.values().stream().allMatch(CompletableFuture::isDone)
        && work.isIdle()
        && missing.apply(1).isEmpty();
  }

  private List<PeerId> reachedPeers() {
    return peers.entrySet().stream()
        .filter(one -> one.getValue().hasAnswered())
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean hasReachedStorage() {
    return storageRuns.values().stream().anyMatch(run -> !run.isCompletedExceptionally());
  }

  private boolean hasReachedAny() {
    return hasReachedStorage() || !reachedPeers().isEmpty();
  }

  private boolean hasSynced(ScopeId scope) {
    return hasReachedStorage()
        || peers.values().stream().anyMatch(peer -> peer.hasConfirmed(scope));
  }

  /** An invite adds one replicator for each address of a peer, and one working address suffices. */
  private Stream<Replicator> unsyncedReplicators() {
    List<PeerId> reached = reachedPeers();
    return replicators.list((peer, selection) -> 0).stream()
        .filter(one -> !one.isPaused() && one.peer().filter(reached::contains).isEmpty())
        .filter(
            one ->
                reached.stream().noneMatch(peer -> one.address().text().endsWith("/p2p/" + peer)));
  }

  private void end(boolean isFinished) {
    if (!hasEnded) {
      hasEnded = true;
      var unused =
          executor
              .call(() -> diagnosis.findGaps(reachedPeers(), hasReachedStorage(), this::hasSynced))
              .thenCompose(gaps -> gaps)
              .thenApply(gaps -> result.complete(toResult(isFinished, gaps)))
              .exceptionally(result::completeExceptionally);
    }
  }

  private SyncResult toResult(boolean isFinished, Map<ScopeId, String> gaps) {
    Map<String, String> unreachable = new HashMap<>();
    gaps.forEach((scope, reason) -> unreachable.put("scope " + scope.hex(), reason));
    if (workRound.isCompletedExceptionally()) {
      unreachable.put("this device", SyncReason.STORE_FAILED.remedy());
    }
    unsyncedReplicators()
        .filter(one -> diagnosis.isNeeded(one, this::hasSynced))
        .forEach(
            one -> unreachable.put(one.address().text(), one.lastError().orElse("no answer yet")));
    storageRuns.forEach(
        (storage, run) -> {
          if (!run.isDone() || run.isCompletedExceptionally()) {
            StorageStatus status = storage.status();
            unreachable.put(status.address(), status.trouble().orElse("the sync has not finished"));
          } else {
            storage.unreadLog().ifPresent(log -> unreachable.put(storage.status().address(), log));
          }
        });
    List<PeerId> synced = new ArrayList<>();
    List<SyncResult.UnfinishedPeer> unfinished = new ArrayList<>();
    peers.forEach(
        (id, peer) -> {
          if (!peer.hasAnswered()) {
            if (links.isLinked(id) && !peer.isFinished()) {
              unreachable.put("/p2p/" + id, "connected, but no answer yet");
            }
          } else if (!peer.isFinished()) {
            unfinished.add(peer.toUnfinished());
          } else if (!links.isExcluded(id) || diagnosis.hasSignedOutAt(id)) {
            synced.add(id);
            peer.uploadProblem().ifPresent(problem -> unreachable.put("/p2p/" + id, problem));
          }
        });
    SyncResult.Outcome outcome;
    if (!hasReachedAny()) {
      outcome = SyncResult.Outcome.NO_PEER;
    } else if (!isFinished) {
      outcome = SyncResult.Outcome.TIMED_OUT;
    } else {
      outcome =
          unreachable.isEmpty() && (!synced.isEmpty() || hasReachedStorage())
              ? SyncResult.Outcome.COMPLETE
              : SyncResult.Outcome.PARTIAL;
    }
    return new SyncResult(
        outcome, synced, unfinished, unreachable, missing.apply(SyncResult.WAITING_MAX));
  }
}
