package dev.pleach.replica.internal.state;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.UnknownScopeException;
import dev.pleach.replica.internal.event.ScopeListener;
import dev.pleach.replica.internal.event.SyncProgressListener;
import dev.pleach.replica.internal.event.SyncStateListener;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.scheduling.SyncWaits;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.state.ScopeReport.Flag;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Completes the waits of {@code awaitInSync}. Must be used only on the engine thread. */
public final class InSyncWaits implements ScopeListener, SyncProgressListener, SyncStateListener {
  /**
   * The time after which a peer's missing answer no longer delays a wait, if another peer has
   * answered.
   */
  private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);

  /** A new connection causes another round only this often, so that a wait on a busy node ends. */
  private static final int NEW_CONNECTION_ROUNDS_MAX = 8;

  /** The result of one round of questions. */
  private enum Round {
    CONFIRMED,
    /** The peers have stayed silent, or the scopes have changed. */
    UNCONFIRMED,
    /** The round would be confirmed, but a peer has connected or reconnected meanwhile. */
    NEW_CONNECTION
  }

  private final ReplicaPorts ports;
  private final StoredReplica stored;
  private final PeerLinks links;
  private final Questions questions;
  private final PendingWork work;
  private final Supplier<Set<ScopeId>> waitingScopes;
  private final SyncWaits all = new SyncWaits();
  private final ScopeWaits byScope = new ScopeWaits();

  /** Counts the events after which two peers may share further scopes. */
  private long membershipChanges;

  InSyncWaits(
      ReplicaPorts ports,
      StoredReplica stored,
      PeerLinks links,
      Questions questions,
      PendingWork work,
      Supplier<Set<ScopeId>> waitingScopes) {
    this.ports = ports;
    this.stored = stored;
    this.links = links;
    this.questions = questions;
    this.work = work;
    this.waitingScopes = waitingScopes;
  }

  /**
   * Completes when all sessions are in sync, and still are after both sides have finished their
   * pending joins.
   */
  public CompletableFuture<Void> inSync() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    await(result, ports.ticker().nanos(), 0);
    return result;
  }

  private void await(CompletableFuture<Void> result, long sinceNanos, int connectionRounds) {
    var unused =
        sessionsInSync(sinceNanos)
            .thenApply(synced -> links.status())
            .thenCompose(
                peers -> work.afterJoins().thenCompose(joined -> confirm(peers, sinceNanos)))
            .whenComplete(
                (round, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (round == Round.UNCONFIRMED) {
                    await(result, sinceNanos, connectionRounds);
                  } else if (round == Round.NEW_CONNECTION
                      && connectionRounds < NEW_CONNECTION_ROUNDS_MAX) {
                    await(result, sinceNanos, connectionRounds + 1);
                  } else {
                    result.complete(null);
                  }
                });
  }

  /**
   * Asks the peers, and checks whether the scopes or the connections have changed meanwhile.
   *
   * @param peers the peers at the moment when all sessions were in sync
   */
  private CompletableFuture<Round> confirm(List<PeerStatus> peers, long sinceNanos) {
    long changes = membershipChanges;
    return askAll(peers)
        .thenCompose(
            isConfirmed ->
                sessionsInSync(sinceNanos)
                    .thenCompose(synced -> work.afterJoins())
                    .thenApply(
                        joined ->
                            isConfirmed && changes == membershipChanges
                                ? compareWith(peers)
                                : Round.UNCONFIRMED));
  }

  /** A catalogue that a peer receives after its answer makes the peer join further scopes. */
  private Round compareWith(List<PeerStatus> earlier) {
    Map<PeerId, PeerStatus> asked = new HashMap<>();
    earlier.forEach(peer -> asked.put(peer.peer(), peer));
    boolean hasNewConnection = false;
    for (PeerStatus peer : links.status()) {
      PeerStatus before = asked.get(peer.peer());
      if (before == null || !before.since().equals(peer.since())) {
        hasNewConnection |= !peer.shared().isEmpty();
      } else if (!before.shared().containsAll(peer.shared())) {
        return Round.UNCONFIRMED;
      }
    }
    return hasNewConnection ? Round.NEW_CONNECTION : Round.CONFIRMED;
  }

  private CompletableFuture<Void> sessionsInSync(long sinceNanos) {
    CompletableFuture<Void> result = all.add(sinceNanos);
    syncStateChanged();
    return result;
  }

  /** Completes with false if every peer that counts as in sync has stayed silent. */
  private CompletableFuture<Boolean> askAll(List<PeerStatus> peers) {
    CompletableFuture<Void> answered = CompletableFuture.completedFuture(null);
    Set<PeerId> silent = new HashSet<>();
    for (PeerStatus peer : peers) {
      if (peer.isInSync() && !peer.shared().isEmpty() && links.sendsReports(peer.peer())) {
        CompletableFuture<Answer> answer =
            questions.ask(peer.peer(), Collections.min(peer.shared()), Set.of(Flag.WAIT));
        Scheduler.Cancellation timer =
            ports
                .scheduler()
                .runAfter(
                    ANSWER_TIMEOUT,
                    () -> {
                      if (!answer.isDone()) {
                        silent.add(peer.peer());
                        answer.complete(Answer.none(peer.peer()));
                      }
                    });
        answered = answered.thenCompose(previous -> answer.thenRun(timer::cancel));
      }
    }
    return answered.thenApply(
        all ->
            silent.isEmpty()
                || links.status().stream()
                    .anyMatch(
                        peer ->
                            peer.isInSync()
                                && !peer.shared().isEmpty()
                                && !silent.contains(peer.peer())));
  }

  /**
   * Completes when a scope is complete, a peer or a remote storage has delivered all of its data,
   * and no peer has more.
   */
  public CompletableFuture<Void> inSync(ScopeId scope) {
    if (stored.scope(scope).isEmpty()) {
      throw new UnknownScopeException(scope);
    }
    CompletableFuture<Void> result = byScope.add(scope, ports.ticker().nanos());
    scopeInSync(scope);
    syncStateChanged();
    return result;
  }

  @Override
  public void scopeInSync(ScopeId scope) {
    if (byScope.isAwaited(scope) && links.hasAnyDelivered(scope)) {
      byScope.markDelivered(scope);
    }
  }

  @Override
  public void scopeDownloaded(ScopeId scope) {
    byScope.markDelivered(scope);
    syncStateChanged();
  }

  @Override
  public void completenessChanged(ScopeId scope) {
    if (stored.completeness().isComplete(scope)) {
      scopeDownloaded(scope);
    }
  }

  @Override
  public void scopeJoined(ScopeId scope) {
    membershipChanges++;
  }

  @Override
  public void scopeLeft(ScopeId scope) {
    byScope.fail(scope, new UnknownScopeException(scope));
  }

  @Override
  public void syncStateChanged() {
    all.check(
        since ->
            links.areAllInSync(since)
                && waitingScopes.get().stream().allMatch(scope -> stored.scope(scope).isEmpty()));
    byScope.check(
        (scope, since) ->
            !stored.completeness().isComplete(scope)
                || waitingScopes.get().contains(scope)
                || links.isAnySending(scope, since));
  }

  void close() {
    all.fail(new ReplicaClosedException());
    byScope.fail(new ReplicaClosedException());
  }
}
