package dev.pleach.replica.internal.state;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Device;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.dial.Replicators;
import dev.pleach.replica.internal.kernel.event.SyncTarget;
import dev.pleach.replica.internal.kernel.peers.PeerLinks;
import dev.pleach.replica.internal.kernel.pool.PoolManager;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Selects the peers and replicators that may have the scopes of a sync's target, so that the sync
 * of one database does not wait for the peers of other databases. Must be used only on the engine
 * thread.
 */
final class SyncRoutes {
  private final SyncTarget target;
  private final Scopes scopes;
  private final PeerLinks links;
  private final PoolManager pools;
  private final Replicators replicators;

  SyncRoutes(
      SyncTarget target,
      Scopes scopes,
      PeerLinks links,
      PoolManager pools,
      Replicators replicators) {
    this.target = target;
    this.scopes = scopes;
    this.links = links;
    this.pools = pools;
    this.replicators = replicators;
  }

  /** Returns true if a peer that may have the target is connected, or may be dialled or found. */
  boolean hasAny() {
    return target.database().filter(common -> !links.peersSharing(common).isEmpty()).isPresent()
        || pools.mayReach(this::mayHaveTarget)
        || replicators().findAny().isPresent();
  }

  /** Returns false for a peer that is no member of the target, if this device knows the members. */
  boolean mayHaveTarget(PeerId peer) {
    return memberLog().map(log -> log.state().role(peer.key()).isPresent()).orElse(true);
  }

  /** Returns the member log of the target if this device is a member. */
  private Optional<LocalMemberLog> memberLog() {
    return target.database().flatMap(scopes::logOf).filter(log -> log.role().isPresent());
  }

  /** Returns the active replicators that may lead to a peer of the target. */
  Stream<Replicator> replicators() {
    return replicators.list((peer, selection) -> 0).stream()
        .filter(one -> !one.isPaused() && (target.isAll() || mayServeDatabase(one)));
  }

  private boolean mayServeDatabase(Replicator replicator) {
    Set<ScopeId> owners = replicators.ownersOf(replicator.address());
    if (!owners.isEmpty()) {
      return owners.stream().anyMatch(target::contains)
          || members().anyMatch(member -> leadsTo(replicator, member));
    }
    return replicator.peer().map(this::mayHaveTarget).orElse(true)
        && (replicator.scopes().isEmpty()
            || replicator.scopes().stream().anyMatch(target::contains));
  }

  private Stream<PeerId> members() {
    return memberLog().stream()
        .flatMap(log -> log.state().members().stream())
        .flatMap(member -> member.devices().stream())
        .map(Device::key)
        .map(PeerId::new)
        .filter(this::mayHaveTarget);
  }

  /**
   * Returns true if a peer has answered at a replicator's address, or the address names the peer.
   */
  static boolean leadsTo(Replicator replicator, PeerId peer) {
    return replicator.peer().equals(Optional.of(peer))
        || replicator.address().text().endsWith("/p2p/" + peer);
  }
}
