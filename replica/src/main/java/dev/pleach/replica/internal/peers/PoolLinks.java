package dev.pleach.replica.internal.peers;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import java.util.List;
import java.util.Optional;

/** The connections that all pools share. */
interface PoolLinks {
  /** Returns the link to a peer, if there is one. */
  Optional<PeerLink> link(PeerId peer);

  /** Returns true if there are so many links that nobody need be sought unasked. */
  boolean isCrowded();

  /** Returns whom there is a link to. */
  List<PeerId> linked();

  /** Returns how the peers of a topic are found. */
  List<PeerDiscovery> ways(Pool pool);

  /** Disconnects from a peer, unless something else wants the connection. */
  void release(Pool pool, PeerId peer);

  /** A dial of an ended pool is under way: what comes of it is not wanted. */
  void abandon(Pool pool, PeerId peer);

  /** Such a dial is done; what came of it was reported before. */
  void abandonedDialEnded(PeerId peer);

  void forget(Pool pool);

  /** Somebody listens to a pool or waits for it: it is to be told what links do. */
  void watched(Pool pool);

  /** A dial has found a peer at an address. */
  void answered(PeerId peer, PeerAddress address);

  /** A peer was found under a topic. */
  void seen(PeerId peer);

  /** A pool has paused or goes on. */
  void settle();
}
