package dev.pleach.adapter.libp2p.internal.address;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.port.PeerId;
import java.util.Optional;

/**
 * An address of the form {@code [<relay>]/p2p-circuit[<transport>]/p2p/<target>}.
 *
 * <p>The transport is validated but not used. The transport would ask the relay to dial the target,
 * and circuit relay v2 deprecates such active relaying for security reasons. A relay reaches the
 * target over the connection of the target's reservation.
 *
 * @param relayId the relay, or empty if any relay may be used
 * @param relayAddress the address of the relay, or empty if the relay must be known already
 */
public record CircuitAddress(Optional<PeerId> relayId, Optional<Multiaddr> relayAddress) {
  /** Returns the parts of an address, or empty if the address has another form. */
  public static Optional<CircuitAddress> of(Multiaddr address) {
    String[] halves = address.toString().split("/p2p-circuit(?=/)", -1);
    if (halves.length != 2 || parsePeer(halves[1]).isEmpty()) {
      return Optional.empty();
    }
    if (halves[0].isEmpty()) {
      return Optional.of(new CircuitAddress(Optional.empty(), Optional.empty()));
    }
    return parsePeer(halves[0])
        .map(
            relay ->
                new CircuitAddress(idOf(relay), Optional.of(relay).filter(Multiaddr::isDirect)));
  }

  /** Parses a peer id that may follow a TCP address. */
  private static Optional<Multiaddr> parsePeer(String text) {
    try {
      return Optional.of(Multiaddr.parse(text))
          .filter(peer -> idOf(peer).isPresent())
          .filter(peer -> peer.isDirect() || text.matches("/p2p/[^/]+"));
    } catch (WireFault _) {
      return Optional.empty();
    }
  }

  private static Optional<PeerId> idOf(Multiaddr peer) {
    return peer.peerMultihash().flatMap(PeerIds::keyOf).map(PeerId::new);
  }
}
