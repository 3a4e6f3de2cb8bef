package dev.pleach.adapter.libp2p.internal.address;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.port.PeerId;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses an address that an operator has configured for announcing to peers, given as a multiaddr
 * or a URL.
 */
public final class AnnouncedAddressParser {
  private static final String HOST = "([a-z0-9._-]+|\\[[0-9a-f:.]+\\])";
  private static final Pattern URL =
      Pattern.compile(
          "(?:(tcp|wss?|https?)://)?" + HOST + "(?::([0-9]{1,5}))?(?:/([^?#%]*))?",
          Pattern.CASE_INSENSITIVE);
  private static final String EXAMPLES =
      "use an address such as wss://node.example.org, tcp://203.0.113.7:4001 or"
          + " /dns/node.example.org/tcp/4001";

  private AnnouncedAddressParser() {}

  /**
   * Parses an address, and preserves the peer id at its end if there is one.
   *
   * @throws IllegalArgumentException if the address cannot be dialled; the message explains the
   *     expected format
   */
  public static Multiaddr parse(String text) {
    Multiaddr address;
    try {
      address = Multiaddr.parse(text.startsWith("/") ? text : ofUrl(text));
    } catch (WireFault e) {
      throw invalidAddress(text, e.text() + "; " + EXAMPLES);
    }
    if (address.relay().isPresent()) {
      throw invalidAddress(
          text, "give a relay address as a listen address; it is then announced automatically");
    }
    TcpTarget target = address.tcpTarget().orElseThrow(() -> invalidAddress(text, EXAMPLES));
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

  private static String ofUrl(String text) {
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      throw invalidAddress(text, EXAMPLES);
    }
    Optional<String> port = Optional.ofNullable(url.group(3));
    String tcp = "tcp://" + url.group(2) + ":" + port.orElse("4001");
    if (url.group(1) == null) {
      throw invalidAddress(
          text, "write wss://" + text + " for WebSocket over TLS, or " + tcp + " for plain TCP");
    }
    String scheme = url.group(1).toLowerCase(Locale.ROOT).replace("http", "ws");
    String path = Objects.requireNonNullElse(url.group(4), "");
    String host = hostPart(url.group(2).toLowerCase(Locale.ROOT)) + "/tcp/";
    if (scheme.equals("tcp")) {
      if (port.isEmpty() || !path.isEmpty()) {
        throw invalidAddress(text, "a TCP address must have a port and no path, as in " + tcp);
      }
      return host + port.get();
    }
    String socket = host + port.orElse(scheme.equals("wss") ? "443" : "80") + "/" + scheme;
    return path.isEmpty() ? socket : socket + "/http-path/" + escapePath(path);
  }

  private static String hostPart(String name) {
    if (name.startsWith("[")) {
      return "/ip6/" + name.substring(1, name.length() - 1);
    }
    return (name.matches("[0-9.]+") ? "/ip4/" : "/dns/") + name;
  }

  private static String escapePath(String path) {
    return UrlCoding.encode(path).replace("+", "%20");
  }

  private static IllegalArgumentException invalidAddress(String text, String remedy) {
    return new IllegalArgumentException(
        "'" + text + "' is not a valid address to announce: " + remedy);
  }
}
