package dev.pleach.adapter.libp2p.internal.address;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.port.PeerId;
import dev.pleach.port.PeerUrl;
import java.net.InetAddress;
import java.util.Arrays;

/**
 * Parses an address that an operator has configured for announcing to peers, given as a multiaddr
 * or a URL.
 */
public final class AnnouncedAddressParser {
  private AnnouncedAddressParser() {}

  /**
   * Parses an address, and preserves the peer id at its end if there is one.
   *
   * @throws IllegalArgumentException if the address cannot be dialled; the message explains the
   *     expected format
   */
  public static Multiaddr parse(String text) {
    if (new PeerUrl(text).hasQuery()) {
      throw invalidAddress(text, PeerUrl.REMOVE_QUERY);
    }
    Multiaddr address;
    try {
      address = Multiaddr.parse(text.startsWith("/") ? text : new PeerUrl(text).toMultiaddr());
    } catch (WireFault e) {
      throw invalidAddress(text, e.text() + "; " + PeerUrl.EXAMPLES);
    } catch (IllegalArgumentException e) {
      throw invalidAddress(text, String.valueOf(e.getMessage()));
    }
    if (address.relay().isPresent()) {
      throw invalidAddress(
          text, "give a relay address as a listen address; it is then announced automatically");
    }
    TcpTarget target =
        address.tcpTarget().orElseThrow(() -> invalidAddress(text, PeerUrl.EXAMPLES));
    if (target.port() == 0 || target.ip().filter(InetAddress::isAnyLocalAddress).isPresent()) {
      throw invalidAddress(
          text, "give the host and the port that others dial, not 0.0.0.0, :: or port 0");
    }
    return address;
  }

  /**
   * Parses an address like {@link #parse}, and removes the peer id. The peer id, if present, must
   * be {@code self}.
   */
  public static Multiaddr parseWithoutPeerId(String text, PeerId self) {
    Multiaddr address = parse(text);
    if (address.peerMultihash().filter(id -> !Arrays.equals(id, self.multihash())).isPresent()) {
      throw invalidAddress(text, "this peer is " + self + "; omit /p2p/ and the id");
    }
    try {
      return address.withoutPeer();
    } catch (WireFault impossible) {
      throw new IllegalStateException("a prefix of a valid address must be valid", impossible);
    }
  }

  private static IllegalArgumentException invalidAddress(String text, String remedy) {
    return new IllegalArgumentException(
        "'" + text + "' is not a valid address to announce: " + remedy);
  }
}
