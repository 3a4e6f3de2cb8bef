package dev.pleach.replica;

import dev.pleach.port.Topic;
import java.util.List;
import java.util.Optional;

/**
 * The status of a {@link ReplicationPool}.
 *
 * @param topic the topic under which the pool discovers peers
 * @param isPaused whether the pool is paused
 * @param unreachable the reason why peer discovery is currently impossible; empty if discovery
 *     works
 * @param peers the peers in the topic
 */
public record PoolStatus(
    Topic topic, boolean isPaused, Optional<String> unreachable, List<PoolPeer> peers) {
  /** Copies the list. */
  public PoolStatus {
    peers = List.copyOf(peers);
  }

  /** Returns the number of connected peers. */
  public long connected() {
    return peers.stream()
        .filter(peer -> peer.state().compareTo(PoolPeer.State.CONNECTED) >= 0)
        .count();
  }
}
