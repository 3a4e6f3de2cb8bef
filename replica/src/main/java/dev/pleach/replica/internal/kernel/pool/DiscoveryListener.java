package dev.pleach.replica.internal.kernel.pool;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import java.util.List;

/**
 * Forwards the events of one discovery mechanism to its pool, on the engine thread.
 *
 * @param round the pool's round when the discovery was started
 * @param discoveryIndex the index of the discovery mechanism
 * @param isHint true if the mechanism finds only some of the peers
 */
record DiscoveryListener(PeerPool pool, int round, int discoveryIndex, boolean isHint)
    implements PeerDiscovery.Listener {
  @Override
  public void found(PeerId peer, PeerAddress address) {
    found(peer, List.of(address));
  }

  @Override
  public void found(PeerId peer, List<PeerAddress> addresses) {
    pool.runIfRoundActive(round, () -> pool.found(discoveryIndex, isHint, peer, addresses));
  }

  @Override
  public void lost(PeerId peer) {
    pool.runIfRoundActive(round, () -> pool.lost(discoveryIndex, peer));
  }

  @Override
  public void reachable(boolean isReachable, String reason) {
    pool.runIfRoundActive(round, () -> pool.reachable(discoveryIndex, isHint, isReachable, reason));
  }

  @Override
  public void tokenRefused(String reason) {
    pool.runIfRoundActive(round, () -> pool.tokenRefused(discoveryIndex, isHint, reason));
  }
}
