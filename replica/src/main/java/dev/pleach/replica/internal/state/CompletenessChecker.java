package dev.pleach.replica.internal.state;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.scope.StoredReplica;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Asks the peers about each incomplete scope, until {@link ScopeReporter} finds a complete source.
 * Must be used only on the engine thread.
 */
final class CompletenessChecker implements ReplicaEvents.Listener {
  private final Scheduler scheduler;
  private final StoredReplica stored;
  private final PeerLinks links;
  private final Questions questions;
  private final Inquiries inquiries;
  private final Map<ScopeId, Inquiries.Inquiry> open = new HashMap<>();

  CompletenessChecker(
      Scheduler scheduler,
      StoredReplica stored,
      PeerLinks links,
      Questions questions,
      Inquiries inquiries) {
    this.scheduler = scheduler;
    this.stored = stored;
    this.links = links;
    this.questions = questions;
    this.inquiries = inquiries;
  }

  private boolean mayComplete(PeerId peer, ScopeId scope) {
    return !stored.completeness().isComplete(scope)
        && links
            .stateOf(peer, scope)
            .filter(state -> state.requestsAll() && state.flow().takes())
            .isPresent();
  }

  @Override
  public void peerInSync(PeerId peer, ScopeId scope) {
    if (!open.containsKey(scope) && mayComplete(peer, scope)) {
      Inquiries.Inquiry inquiry =
          inquiries.start(scope, Set.of(), one -> mayComplete(one, scope), answer -> {});
      open.put(scope, inquiry);
      inquiry.ask(peer);
    }
  }

  @Override
  public void completenessChanged(ScopeId scope) {
    if (stored.completeness().isComplete(scope)) {
      scopeLeft(scope);
      // The report in a question tells the peers that this device has become a complete source.
      scheduler.run(
          () -> {
            for (PeerId peer : links.peersSharing(scope)) {
              var unused = questions.ask(peer, scope, Set.of());
            }
          });
    }
  }

  @Override
  public void scopeLeft(ScopeId scope) {
    Optional.ofNullable(open.remove(scope)).ifPresent(Inquiries.Inquiry::close);
  }
}
