package dev.pleach.replica.internal.kernel.pool;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import java.util.List;
import java.util.Optional;

/** Gives a pool access to the connections that all pools share. */
interface PoolLinks {
  /** Returns the link to a peer, if there is one. */
  Optional<ConnectionState> link(PeerId peer);

  /** Returns true if there are so many links that background pools need not seek further peers. */
  boolean hasManyLinks();

  /** Returns the reason if a peer was refused because of its protocol level. */
  Optional<String> incompatibility(PeerId peer);

  /** Returns false while the application has turned the network off. */
  boolean isOnline();

  /** Returns the connected peers. */
  List<PeerId> connectedPeers();

  /** Returns the discovery mechanisms for a pool's topic. */
  List<PeerDiscovery> discoveries(PeerPool pool);

  /** Disconnects from a peer, unless another pool or a replicator needs the connection. */
  void release(PeerPool pool, PeerId peer);

  /** Marks a running dial of a stopped pool as abandoned, so that its connection is refused. */
  void abandon(PeerPool pool, PeerId peer);

  /**
   * Records that an abandoned dial has ended. Any resulting connection has already been reported.
   */
  void abandonedDialEnded(PeerId peer);

  void removePool(PeerPool pool);

  /**
   * Records that a pool has a listener or a waiting caller, and must be notified of link state
   * changes.
   */
  void markWatched(PeerPool pool);

  /** Records that a peer has answered a dial at an address. */
  void recordAddress(PeerId peer, PeerAddress address);

  /** Records that a peer was discovered under a topic. */
  void onDiscovered(PeerId peer);

  /**
   * Records that the rendezvous service of a pool has failed, or works again.
   *
   * @param reason the failure, or an empty string if the service works
   */
  void onRendezvousChanged(PeerPool pool, String reason);

  /** Updates the background pools after a pool was paused or resumed. */
  void updateBackgroundPause();
}
