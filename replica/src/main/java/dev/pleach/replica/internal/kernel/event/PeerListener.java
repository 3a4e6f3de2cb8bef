package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;

/** Receives the events about peers that begin or cease to share scopes. */
public interface PeerListener extends ReplicaListener {
  /**
   * Called in a task of its own when a peer that accepts stubs has begun to share scopes with this
   * replica, so that originals can be requested from the peer. May be called again for the same
   * link when the peer shares further scopes.
   */
  default void peerLinked(PeerId peer) {}

  /** Called when a peer reports that it no longer offers a scope of the session. */
  default void peerDeclined(PeerId peer, ScopeId scope) {}

  /** Called when a connection has ended or was replaced. */
  default void peerDisconnected(PeerId peer) {}
}
