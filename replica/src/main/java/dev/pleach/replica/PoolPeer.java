package dev.pleach.replica;

import dev.pleach.port.PeerId;
import java.util.Optional;

/**
 * The status of one peer in a {@link ReplicationPool}.
 *
 * @param peer the id of the peer
 * @param state the state of the connection and of the sync
 * @param isPresent whether the peer is in the topic now; a connection may stay open after the peer
 *     has left the topic
 * @param failures the number of failed dials since the last successful dial
 * @param lastError the reason why the last dial or connection ended; empty if there is no error
 */
public record PoolPeer(
    PeerId peer, State state, boolean isPresent, long failures, Optional<String> lastError) {
  /** The state of the connection to a peer and of the sync with the peer. */
  public enum State {
    /**
     * The peer was discovered but is not dialled. Either the peer is expected to dial, or neither
     * side dials because other peers are closer neighbours in the mesh.
     */
    FOUND,
    /** This replica is dialling the peer. */
    DIALLING,
    /** A dial failed or the connection ended. The peer is dialled again after a delay. */
    WAITING,
    /** The peer is connected, and the data differs or has not been compared yet. */
    CONNECTED,
    /**
     * The peer is connected, but within 30 s it has reported no scope that both sides have joined.
     */
    NOTHING_SHARED,
    /**
     * The peer is connected, all shared scopes were found to be equal, and nothing has changed
     * since.
     */
    IN_SYNC
  }
}
