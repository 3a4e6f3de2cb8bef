package dev.pleach.replica.internal.peers;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import java.util.List;

/**
 * Brings what one gathering says to its pool, on the engine's lane.
 *
 * @param round of the pool, when the gathering was joined
 * @param way the number of the way by which it finds peers
 * @param isHint whether that finds only some
 */
record PoolEar(Pool pool, int round, int way, boolean isHint) implements PeerDiscovery.Listener {
  @Override
  public void found(PeerId peer, PeerAddress address) {
    found(peer, List.of(address));
  }

  @Override
  public void found(PeerId peer, List<PeerAddress> addresses) {
    pool.heardIn(round, () -> pool.found(way, isHint, peer, addresses));
  }

  @Override
  public void lost(PeerId peer) {
    pool.heardIn(round, () -> pool.lost(way, peer));
  }

  @Override
  public void reachable(boolean isReachable, String reason) {
    pool.heardIn(round, () -> pool.reachable(way, isHint, isReachable, reason));
  }
}
