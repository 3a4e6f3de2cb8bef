package dev.pleach.replica.internal.peers;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ReplicaPorts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Retries one-off dials for a short time. Such a dial may be answered with a connection that is
 * about to end: an existing connection that the peer has just closed, or one for which the peer has
 * no capacity yet. Nothing else would dial that peer again. Must be used only on the engine thread.
 */
final class SingleDials {
  /**
   * The retry period. A connection that ends later than this after the dial counts as a success.
   */
  private static final Duration SOON = Duration.ofSeconds(10);

  private static final Duration WAIT_FIRST = Duration.ofMillis(250);

  private final ReplicaPorts ports;
  private final Set<PeerId> linked;
  private final BiConsumer<PeerId, PeerAddress> answered;
  private final Map<PeerId, Wish> wishes = new HashMap<>();

  /**
   * Creates an instance without dials.
   *
   * @param linked a live view of the connected peers
   * @param answered receives each peer that answers a retry, with its address
   */
  SingleDials(ReplicaPorts ports, Set<PeerId> linked, BiConsumer<PeerId, PeerAddress> answered) {
    this.ports = ports;
    this.linked = linked;
    this.answered = answered;
  }

  /** Records that a peer has answered a one-off dial. */
  void answered(PeerId peer, PeerAddress address) {
    forget(peer);
    wishes.put(peer, new Wish(peer, address));
    check(peer);
  }

  /** Updates the retry for a peer after a connection to the peer was opened or has ended. */
  void check(PeerId peer) {
    Wish wish = wishes.get(peer);
    if (wish != null) {
      wish.check();
    }
  }

  /** Stops dialling a peer. */
  void forget(PeerId peer) {
    Wish wish = wishes.remove(peer);
    if (wish != null) {
      wish.redial.stop();
    }
  }

  void close() {
    List.copyOf(wishes.keySet()).forEach(this::forget);
  }

  private final class Wish {
    private final PeerId peer;
    private final PeerAddress address;
    private final long sinceNanos = ports.ticker().nanos();
    private final Redial redial = new Redial(ports, WAIT_FIRST, SOON, this::dial);

    Wish(PeerId peer, PeerAddress address) {
      this.peer = peer;
      this.address = address;
    }

    void check() {
      if (linked.contains(peer)) {
        redial.stop();
      } else if (ports.ticker().nanos() - sinceNanos < SOON.toNanos()) {
        redial.failed();
      } else {
        forget(peer);
      }
    }

    private void dial() {
      var unused =
          Dial.begin(ports, List.of(address), answered)
              .whenComplete((found, failure) -> SingleDials.this.check(peer));
    }
  }
}
