package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.internal.ScopeAgreement;
import dev.pleach.dag.sync.internal.ScopeMemory;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.feature.partial.LinkSubscriptions;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import java.util.Optional;
import java.util.function.Supplier;

/** Keeps a session from recording what is true only of a subset of a scope. */
final class SubsetAwareMemory implements ScopeMemory {
  private final PeerId peer;
  private final SyncStateCache states;
  private final ScopeMemory inner;
  private final LinkSubscriptions subscriptions;
  private final StoredReplica replica;

  SubsetAwareMemory(
      PeerId peer, SyncStateCache states, LinkSubscriptions subscriptions, StoredReplica replica) {
    this.peer = peer;
    this.states = states;
    this.inner = states.forPeer(peer);
    this.subscriptions = subscriptions;
    this.replica = replica;
  }

  @Override
  public Optional<ScopeAgreement> recall(ScopeId scope) {
    return isLimited(scope) ? Optional.empty() : inner.recall(scope);
  }

  @Override
  public void remember(ScopeId scope, ScopeAgreement agreement) {
    rememberLazily(scope, () -> agreement);
  }

  /**
   * Discards the agreement about a limited scope. The next connection of a serving peer starts with
   * the whole scope, which would seem to have changed very much. A subscriber would have to read
   * all its documents, including the hidden ones.
   */
  @Override
  public void rememberLazily(ScopeId scope, Supplier<ScopeAgreement> agreement) {
    if (isLimited(scope)) {
      states.forget(peer, scope);
    } else {
      inner.remember(scope, agreement.get());
    }
  }

  private boolean isLimited(ScopeId scope) {
    return subscriptions.hasSubset(scope) || subscriptions.isSubscriber(scope);
  }

  /** A partial peer is no lasting copy, because the peer may evict the document. */
  @Override
  public void holds(DocumentId document, long blocks) {
    if (subscriptions.isEmpty()
        || replica
            .scopeOf(document)
            .filter(scope -> subscriptions.isPeerPartial(scope.id()))
            .isEmpty()) {
      inner.holds(document, blocks);
    }
  }

  @Override
  public void timeOfDay(long millis) {
    inner.timeOfDay(millis);
  }
}
