package dev.pleach.adapter.webrtc.internal.lane;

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
public final class Lanes {
  private final Loop loop;
  private final Consumer<String> faults;
  private final Map<PeerId, Integer> users = new HashMap<>();
  private final Map<PeerId, Lane> lanes = new HashMap<>();

  public Lanes(Loop loop, Consumer<String> faults) {
    this.loop = loop;
    this.faults = faults;
  }

  /**
   * Returns the serial executor of a peer. Each call must be matched by one call of {@link #leave}.
   */
  public Lane enter(PeerId peer) {
    users.merge(peer, 1, Integer::sum);
    return lanes.computeIfAbsent(
        peer,
        id ->
            new Lane(
                loop.listeners(), e -> faults.accept("a listener of " + id + " failed: " + e)));
  }

  public Optional<Lane> find(PeerId peer) {
    return Optional.ofNullable(lanes.get(peer));
  }

  /** Releases the serial executor of a peer after its queued tasks have run. */
  public void leave(PeerId peer) {
    find(peer).ifPresent(lane -> lane.run(() -> loop.execute(() -> left(peer))));
  }

  private void left(PeerId peer) {
    if (users.merge(peer, -1, Integer::sum) == 0) {
      users.remove(peer);
      lanes.remove(peer);
    }
  }
}
