package dev.pleach.replica.internal.kernel.event;

import dev.pleach.port.PeerId;

/** Receives the results of the connection attempts of replicators. */
public interface ReplicatorListener extends ReplicaListener {
  /** Called when a dial of a replicator has succeeded or failed. */
  default void replicatorDialEnded() {}

  /**
   * Called when the peer of a database's replicator has reported its scopes, even if none is
   * shared.
   */
  default void replicatorAnswered(PeerId peer) {}

  /** Called when any peer has reported its scopes, and none is shared. */
  default void peerSharesNothing(PeerId peer) {}
}
