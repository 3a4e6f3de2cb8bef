package dev.pleach.replica.internal.engine;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.StorageStatus;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.internal.partial.PartialSyncService;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.peers.Replicators;
import dev.pleach.replica.internal.remote.StorageWorker;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.DocumentRows;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Observes the sync until each shared scope has been in sync with each peer once, or until a time
 * limit expires. Must be used only on the engine thread.
 */
public final class OneTimeSync {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /**
   * The time for which no further scope must appear. A synced catalogue or member log makes both
   * sides join more scopes, and no message announces that a peer is about to join a scope.
   */
  private static final Duration STABLE_PERIOD = Duration.ofSeconds(1);

  private final ReplicaPorts ports;
  private final Scopes scopes;
  private final PeerLinks links;
  private final Replicators replicators;
  private final MissingDataFinder missing;
  private final PartialSyncService partial;
  private final List<StorageWorker> storages;
  private final Map<PeerId, Set<ScopeId>> syncedScopes = new TreeMap<>();
  private final Map<PeerId, SyncResult.UnfinishedPeer> unfinished = new TreeMap<>();
  private final Map<StorageWorker, CompletableFuture<StorageStatus>> storageRuns =
      new LinkedHashMap<>();

  /**
   * The bytes received before the start from each peer that has not answered since. The connection
   * may be dead.
   */
  private final Map<PeerId, Long> silentPeers = new HashMap<>();

  private final DocumentRows rows;
  private final long startNanos;
  private long busyNanos;
  private int scopeCount = -1;

  OneTimeSync(
      ReplicaPorts ports,
      DocumentRows rows,
      Scopes scopes,
      PeerLinks links,
      Replicators replicators,
      MissingDataFinder missing,
      PartialSyncService partial,
      List<StorageWorker> storages) {
    this.partial = partial;
    this.ports = ports;
    this.rows = rows;
    this.scopes = scopes;
    this.links = links;
    this.replicators = replicators;
    this.missing = missing;
    this.storages = List.copyOf(storages);
    this.startNanos = ports.ticker().nanos();
  }

  /** Dials the absent peers, and completes the result when the sync ends. */
  public void start(Duration timeout, CompletableFuture<SyncResult> result) {
    links.pools().redialAll();
    links.compareAll();
    links.status().forEach(this::probe);
    poll(timeout, result);
  }

  /** Asks a connected peer about any shared document, because the protocol has no ping. */
  private void probe(PeerStatus peer) {
    peer.shared().stream()
        .sorted()
        .flatMap(scope -> rows.pageOfScope(scope, new byte[0], 1).stream())
        .findFirst()
        .ifPresent(
            document -> {
              silentPeers.put(peer.peer(), peer.bytesIn());
              links.pools().requestDocumentState(peer.peer(), document);
            });
  }

  private void poll(Duration timeout, CompletableFuture<SyncResult> result) {
    if (result.isDone()) {
      return;
    }
    try {
      long now = ports.ticker().nanos();
      Duration elapsed = Duration.ofNanos(now - startNanos);
      boolean hasNewScopes = updatePeers();
      hasNewScopes |= updateStorages();
      boolean isBusy = hasNewScopes || isBusy();
      if (isBusy) {
        busyNanos = now;
      }
      boolean isFinished = now - busyNanos >= STABLE_PERIOD.toNanos();
      boolean isDialling = unsyncedReplicators().anyMatch(one -> one.lastError().isEmpty());
      if ((isFinished && hasReachedAny() && !isDialling) || elapsed.compareTo(timeout) >= 0) {
        result.complete(toResult(isFinished));
      } else {
        Duration remaining = timeout.minus(elapsed);
        Duration delay = remaining.compareTo(POLL_INTERVAL) < 0 ? remaining : POLL_INTERVAL;
        ports.scheduler().runAfter(delay, () -> poll(timeout, result));
      }
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  /** Records the progress of the peers. Returns true if a further scope is in sync. */
  private boolean updatePeers() {
    boolean hasProgress = false;
    Map<ScopeId, Set<PeerId>> inSync = new HashMap<>();
    silentPeers.keySet().removeIf(peer -> !links.isLinked(peer));
    for (PeerStatus peer : links.status()) {
      silentPeers.computeIfPresent(
          peer.peer(), (id, bytes) -> bytes == peer.bytesIn() ? bytes : null);
      if (peer.shared().isEmpty() || silentPeers.containsKey(peer.peer())) {
        continue;
      }
      Set<ScopeId> synced = syncedScopes.computeIfAbsent(peer.peer(), any -> new HashSet<>());
      for (ScopeId scope : peer.shared()) {
        if (!synced.contains(scope)
            && inSync
                .computeIfAbsent(scope, id -> new HashSet<>(links.peersWithNothingToSend(id)))
                .contains(peer.peer())
            && peer.behind() == 0) {
          hasProgress |= synced.add(scope);
        }
      }
      List<ScopeId> rest =
          peer.shared().stream().filter(scope -> !synced.contains(scope)).sorted().toList();
      if (rest.isEmpty()) {
        unfinished.remove(peer.peer());
      } else {
        unfinished.put(
            peer.peer(), new SyncResult.UnfinishedPeer(peer.peer(), rest, peer.behind()));
      }
    }
    return hasProgress;
  }

  /** Syncs the remote storages again if the joined scopes have changed, and then returns true. */
  private boolean updateStorages() {
    if (scopeCount == scopes.all().size() || isStorageBusy()) {
      return false;
    }
    scopeCount = scopes.all().size();
    storages.forEach(storage -> storageRuns.put(storage, storage.sync()));
    return true;
  }

  private boolean isStorageBusy() {
    return storageRuns.values().stream().anyMatch(run -> !run.isDone());
  }

  private boolean isBusy() {
    return !silentPeers.isEmpty()
        || !unfinished.isEmpty()
        || isStorageBusy()
        || !missing.list(1).isEmpty();
  }

  private boolean hasReachedAny() {
    return !syncedScopes.isEmpty()
        || storageRuns.values().stream().anyMatch(run -> !run.isCompletedExceptionally());
  }

  /** An invite adds one replicator for each address of a peer, and one working address suffices. */
  private Stream<Replicator> unsyncedReplicators() {
    return replicators.list((peer, selection) -> 0).stream()
        .filter(one -> !one.isPaused())
        .filter(one -> one.peer().filter(syncedScopes::containsKey).isEmpty())
        .filter(
            one ->
                syncedScopes.keySet().stream()
                    .noneMatch(peer -> one.address().text().endsWith("/p2p/" + peer)));
  }

  private SyncResult toResult(boolean isFinished) {
    Map<String, String> unreachable = new HashMap<>();
    unsyncedReplicators()
        .forEach(
            one -> unreachable.put(one.address().text(), one.lastError().orElse("no answer yet")));
    silentPeers
        .keySet()
        .forEach(peer -> unreachable.put("/p2p/" + peer, "connected, but no answer yet"));
    storageRuns.forEach(
        (storage, run) -> {
          if (!run.isDone() || run.isCompletedExceptionally()) {
            StorageStatus status = storage.status();
            unreachable.put(status.address(), status.trouble().orElse("the sync has not finished"));
          }
        });
    partial
        .incompleteScopes()
        .forEach(
            (scope, coverage) ->
                unreachable.put(
                    "scope " + scope.hex(), "the coverage of the subscriptions is " + coverage));
    SyncResult.Outcome outcome;
    if (!hasReachedAny()) {
      outcome = SyncResult.Outcome.NO_PEER;
    } else if (!isFinished) {
      outcome = SyncResult.Outcome.TIMED_OUT;
    } else {
      outcome = unreachable.isEmpty() ? SyncResult.Outcome.COMPLETE : SyncResult.Outcome.PARTIAL;
    }
    return new SyncResult(
        outcome,
        syncedScopes.keySet().stream().filter(peer -> !unfinished.containsKey(peer)).toList(),
        List.copyOf(unfinished.values()),
        unreachable,
        missing.list(SyncResult.WAITING_MAX));
  }
}
