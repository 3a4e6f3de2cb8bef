package dev.pleach.replica;

import dev.pleach.port.PeerId;
import java.util.Optional;

/**
 * Receives the events of a {@link ReplicationPool}. The methods are called on the engine thread and
 * must return quickly.
 */
public interface PoolListener {
  /** Called when the state of a peer has changed. */
  default void changed(PoolPeer peer) {}

  /** Called when a peer has left the topic and is not connected. */
  default void gone(PeerId peer) {}

  /**
   * Called when a dial, a connection or peer discovery has failed. The pool retries automatically.
   */
  default void failed(Optional<PeerId> peer, String reason) {}
}
