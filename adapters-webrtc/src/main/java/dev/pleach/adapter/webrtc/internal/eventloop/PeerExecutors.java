package dev.pleach.adapter.webrtc.internal.eventloop;

import dev.pleach.port.PeerId;
import dev.pleach.port.support.Lane;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Manages one reference-counted serial executor for each active peer, so that a listener is
 * notified of the end of one connection before the start of the next. Confined to the event loop.
 */
public final class PeerExecutors {
  private final TransportLoop loop;
  private final Consumer<String> faults;
  private final Map<PeerId, Integer> referenceCounts = new HashMap<>();
  private final Map<PeerId, Lane> executors = new HashMap<>();

  public PeerExecutors(TransportLoop loop, Consumer<String> faults) {
    this.loop = loop;
    this.faults = faults;
  }

  /**
   * Returns the serial executor of a peer. Each call must be matched by one call of {@link
   * #release}.
   */
  public Lane acquire(PeerId peer) {
    referenceCounts.merge(peer, 1, Integer::sum);
    return executors.computeIfAbsent(
        peer,
        id ->
            new Lane(
                loop.listeners(), e -> faults.accept("a listener of " + id + " failed: " + e)));
  }

  public Optional<Lane> find(PeerId peer) {
    return Optional.ofNullable(executors.get(peer));
  }

  /** Releases the serial executor of a peer after its queued tasks have run. */
  public void release(PeerId peer) {
    find(peer).ifPresent(executor -> executor.run(() -> loop.execute(() -> decrement(peer))));
  }

  private void decrement(PeerId peer) {
    if (referenceCounts.merge(peer, -1, Integer::sum) == 0) {
      referenceCounts.remove(peer);
      executors.remove(peer);
    }
  }
}
