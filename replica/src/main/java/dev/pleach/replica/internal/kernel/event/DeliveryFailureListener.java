package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;

/** Receives the failures to store blocks from peers. */
public interface DeliveryFailureListener extends ReplicaListener {
  /** Called when a quota or the store has refused blocks from a peer. */
  default void quotaExceeded(PeerId peer, ScopeId scope) {}

  /** Called when the store has failed to write blocks from a peer. */
  default void deliveryFailed(ScopeId scope) {}
}
