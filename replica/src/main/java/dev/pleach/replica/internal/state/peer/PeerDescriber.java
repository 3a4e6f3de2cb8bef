package dev.pleach.replica.internal.state.peer;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.PeerSyncState;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Describes the sync state of the peers of a database. Must be used only on the engine thread. */
public final class PeerDescriber {
  private final StoredReplica stored;
  private final PeerLinks links;

  public PeerDescriber(StoredReplica stored, PeerLinks links) {
    this.stored = stored;
    this.links = links;
  }

  /** Describes the given peers, and all peers that have synced one of the scopes of a database. */
  public List<PeerSyncState> describe(
      Set<ScopeId> all, Set<ScopeId> collections, Set<PeerId> expected) {
    Set<PeerId> connected =
        all.stream()
            .flatMap(scope -> links.peersSharing(scope).stream())
            .collect(Collectors.toSet());
    Set<PeerId> peers = new TreeSet<>(expected);
    if (expected.isEmpty()) {
      peers.addAll(connected);
      all.forEach(scope -> peers.addAll(stored.agreedSince(scope, Long.MIN_VALUE)));
    }
    return peers.stream()
        .map(
            peer ->
                new PeerSyncState(
                    peer,
                    connected.contains(peer),
                    all.stream()
                        .flatMap(scope -> stored.lastSyncTime(peer, scope).stream())
                        .max(Comparator.naturalOrder()),
                    stored.changedSinceSynced(peer, collections)))
        .toList();
  }
}
