package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.replica.internal.commit.TransactionGate;
import dev.pleach.replica.internal.commit.TransactionMarker;
import dev.pleach.replica.internal.commit.TransactionReleaser;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.scheduling.JobRunner;
import dev.pleach.replica.internal.scope.ScopeCompleteness;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Makes a transaction wait for its parts in a scope that this device has just joined. The sender of
 * the other parts may not have confirmed yet that it shares the scope. A peer without the scope
 * sends no answer, so the wait has a timeout. Must be used only on the engine thread.
 */
final class UnconfirmedScopes implements ReplicaEvents.Listener {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final Ticker ticker;
  private final ScopeCompleteness completeness;
  private final TransactionGate gate;
  private final TransactionReleaser releaser;
  private final PeerLinks links;
  private final JobRunner.Handle timeout;

  /** The sender that has not confirmed each scope. */
  private final Map<ScopeId, PeerId> senders = new TreeMap<>();

  private OptionalLong lastJoinNanos = OptionalLong.empty();

  UnconfirmedScopes(
      Ticker ticker,
      JobRunner jobs,
      ScopeCompleteness completeness,
      TransactionGate gate,
      TransactionReleaser releaser,
      PeerLinks links) {
    this.ticker = ticker;
    this.completeness = completeness;
    this.gate = gate;
    this.releaser = releaser;
    this.links = links;
    this.timeout = jobs.register(JobRunner.Policy.RETRYING, this::endWaits);
  }

  @Override
  public void scopeJoined(ScopeId scope) {
    lastJoinNanos = OptionalLong.of(ticker.nanos());
  }

  @Override
  public void peerLinked(PeerId peer) {
    if (senders.containsValue(peer)) {
      timeout.startAfter(TIMEOUT);
    }
  }

  /** Returns true, and starts the timeout, if a peer may still confirm that it shares a scope. */
  boolean awaitConfirmation(PeerId peer, ScopeId scope) {
    boolean isUnconfirmed =
        lastJoinNanos.isPresent()
            && ticker.nanos() - lastJoinNanos.getAsLong() < TIMEOUT.toNanos()
            && !completeness.isComplete(scope)
            && links.offers(peer, scope)
            && !links.shares(peer, scope);
    if (isUnconfirmed) {
      senders.put(scope, peer);
      timeout.startAfter(TIMEOUT);
    }
    return isUnconfirmed;
  }

  private boolean endWaits() {
    senders
        .keySet()
        .removeIf(
            scope ->
                links.peersSharing(scope).stream()
                    .anyMatch(peer -> links.mayReceiveFrom(peer, scope)));
    Map<TransactionMarker.Dependency, List<TransactionMarker.Part>> abandoned =
        new LinkedHashMap<>();
    for (DocumentId document : gate.documentsLackingParts()) {
      for (TransactionMarker.Dependency missing : gate.missingParts(document)) {
        PeerId sender = senders.get(missing.part().scope());
        if (sender != null && links.isLinked(sender)) {
          abandoned.put(missing, List.of());
        }
      }
    }
    if (!abandoned.isEmpty()) {
      releaser.replaceMissingParts(abandoned);
    }
    senders.values().removeIf(links::isLinked);
    return false;
  }
}
