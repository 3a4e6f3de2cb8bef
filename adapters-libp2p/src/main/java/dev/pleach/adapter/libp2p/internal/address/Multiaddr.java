package dev.pleach.adapter.libp2p.internal.address;

import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A self-describing network address such as {@code /ip4/127.0.0.1/tcp/4001/p2p/12D3Koo…}.
 *
 * <p>The binary form is {@code (uvarint code ‖ value)*}, where a value of variable size is prefixed
 * with its length as a uvarint. Equal addresses have equal binary forms. Two different strings may
 * denote the same address ({@code /ipfs/} and {@code /p2p/}, or the long and short IPv6 notations).
 */
public final class Multiaddr {
  public static final int BYTES_MAX = 512;
  static final int PARTS_MAX = 16;
  static final int TEXT_CHARS_MAX = 1_024;

  /** Matches the protocol sequences of addresses that lead directly to a TCP socket of the peer. */
  private static final Pattern TCP_TARGET =
      Pattern.compile(
          "(/ip4|(/ip6zone)?/ip6|/dns|/dns4|/dns6)/tcp"
              + "((/ws|/wss|/tls(/sni)?/ws)(/http-path)?)?(/p2p)?");

  /** One part of an address: a protocol and its binary value. */
  private record Part(MultiaddrProtocol kind, byte[] value) {}

  private final List<Part> parts;
  private final byte[] bytes;

  private Multiaddr(List<Part> parts, byte[] bytes) {
    this.parts = List.copyOf(parts);
    this.bytes = bytes;
  }

  /** Parses the string form. The message of the exception identifies the invalid part. */
  public static Multiaddr parse(String text) throws WireFault {
    if (text.length() > TEXT_CHARS_MAX) {
      throw WireFault.tooLarge("multiaddr text length", text.length(), TEXT_CHARS_MAX);
    }
    if (!text.startsWith("/")) {
      throw WireFault.malformed("multiaddr does not start with '/'");
    }
    String trimmed = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    String[] segments = trimmed.split("/", -1);
    List<Part> parts = new ArrayList<>();
    for (int i = 1; i < segments.length; ) {
      String name = segments[i++];
      MultiaddrProtocol kind =
          MultiaddrProtocol.ofName(name)
              .orElseThrow(() -> WireFault.malformed("multiaddr part '" + name + "' is unknown"));
      byte[] value = new byte[0];
      if (kind.value != MultiaddrProtocol.Value.NONE) {
        if (i == segments.length) {
          throw WireFault.malformed("multiaddr part '" + name + "' has no value");
        }
        value = MultiaddrValueCodec.parse(kind, segments[i++]);
      }
      parts.add(new Part(kind, value));
    }
    return of(parts);
  }

  /** Decodes the binary form, which must occupy the entire array. */
  public static Multiaddr decode(byte[] bytes) throws WireFault {
    if (bytes.length > BYTES_MAX) {
      throw WireFault.tooLarge("multiaddr size", bytes.length, BYTES_MAX);
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    List<Part> parts = new ArrayList<>();
    while (in.hasRemaining()) {
      long code = Varint.read(in);
      MultiaddrProtocol kind =
          MultiaddrProtocol.ofCode(code)
              .orElseThrow(() -> WireFault.malformed("multiaddr code " + code + " is unknown"));
      long size = kind.value.size >= 0 ? kind.value.size : Varint.read(in);
      if (size > in.remaining()) {
        throw WireFault.malformed("multiaddr part '" + kind.text + "' is truncated");
      }
      byte[] value = new byte[(int) size];
      in.get(value);
      MultiaddrValueCodec.check(kind, value);
      parts.add(new Part(kind, value));
    }
    return of(parts);
  }

  /**
   * Decodes an address from a list that a peer sent, or returns an empty optional if decoding
   * fails. An address with a newer protocol is not an error of the peer, but this node cannot use
   * the address.
   */
  public static Optional<Multiaddr> tryDecode(byte[] bytes) {
    try {
      return Optional.of(decode(bytes));
    } catch (WireFault _) {
      return Optional.empty();
    }
  }

  private static Multiaddr of(List<Part> parts) throws WireFault {
    if (parts.isEmpty()) {
      throw WireFault.malformed("multiaddr is empty");
    }
    if (parts.size() > PARTS_MAX) {
      throw WireFault.tooMany("parts in a multiaddr", PARTS_MAX);
    }
    int size = 0;
    for (Part part : parts) {
      size += Varint.size(part.kind.code) + part.value.length;
      size += part.kind.value.size < 0 ? Varint.size(part.value.length) : 0;
    }
    if (size > BYTES_MAX) {
      throw WireFault.tooLarge("multiaddr size", size, BYTES_MAX);
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    for (Part part : parts) {
      Varint.write(part.kind.code, out);
      if (part.kind.value.size < 0) {
        Varint.write(part.value.length, out);
      }
      out.put(part.value);
    }
    return new Multiaddr(parts, out.array());
  }

  /** Returns the address of a TCP socket. The IP address is used as it is, without a DNS lookup. */
  public static Multiaddr ofTcp(InetSocketAddress socket) {
    byte[] ip = socket.getAddress().getAddress();
    byte[] port = {(byte) (socket.getPort() >> 8), (byte) socket.getPort()};
    MultiaddrProtocol family = ip.length == 4 ? MultiaddrProtocol.IP4 : MultiaddrProtocol.IP6;
    try {
      return of(List.of(new Part(family, ip), new Part(MultiaddrProtocol.TCP, port)));
    } catch (WireFault impossible) {
      throw new IllegalStateException("an IP address and a port always fit", impossible);
    }
  }

  /** Returns a new copy of the binary form. */
  public byte[] encode() {
    return bytes.clone();
  }

  /**
   * Returns the multihash of the target peer, or an empty optional if the last part is not a peer
   * id.
   */
  public Optional<byte[]> peerMultihash() {
    Part last = parts.get(parts.size() - 1);
    return last.kind == MultiaddrProtocol.P2P ? Optional.of(last.value.clone()) : Optional.empty();
  }

  /** Returns this address without a trailing peer id. */
  public Multiaddr withoutPeer() throws WireFault {
    return peerMultihash().isPresent() ? of(parts.subList(0, parts.size() - 1)) : this;
  }

  /**
   * Returns the address of the relay if this address is {@code <address of the
   * relay>/p2p/<relay>/p2p-circuit}, optionally followed by {@code /p2p/<peer>}, and the relay can
   * be dialled over TCP.
   */
  public Optional<Multiaddr> relay() {
    int circuit = parts.indexOf(part(MultiaddrProtocol.P2P_CIRCUIT).orElse(parts.get(0)));
    boolean endsAtCircuit = circuit == parts.size() - (peerMultihash().isPresent() ? 2 : 1);
    if (circuit == 0 || !endsAtCircuit) {
      return Optional.empty();
    }
    try {
      Multiaddr relay = of(parts.subList(0, circuit));
      boolean hasPeerKey = relay.peerMultihash().flatMap(PeerIds::keyOf).isPresent();
      return hasPeerKey && relay.isDirect() ? Optional.of(relay) : Optional.empty();
    } catch (WireFault impossible) {
      throw new IllegalStateException("a prefix of a valid address must be valid", impossible);
    }
  }

  /**
   * Returns a copy of this address with another host and port. This address must have a {@link
   * #tcpTarget}.
   */
  public Multiaddr withHostAndPort(InetSocketAddress socket) throws WireFault {
    List<Part> newParts = new ArrayList<>(ofTcp(socket).parts);
    int tcp = parts.indexOf(part(MultiaddrProtocol.TCP).orElseThrow());
    newParts.addAll(parts.subList(tcp + 1, parts.size()));
    return of(newParts);
  }

  private Optional<Part> part(MultiaddrProtocol kind) {
    return parts.stream().filter(part -> part.kind == kind).findFirst();
  }

  private Optional<String> text(MultiaddrProtocol kind) {
    return part(kind).map(part -> MultiaddrValueCodec.print(kind, part.value));
  }

  /**
   * Returns the host and port if this address leads directly to a TCP socket of the peer. Such an
   * address consists of {@code /ip4|ip6|dns…/tcp/port}, optionally {@code /ws}, {@code /wss} or
   * {@code /tls/ws}, optionally {@code /p2p/…}, and nothing else. A host name is not resolved.
   */
  public Optional<TcpTarget> tcpTarget() {
    StringBuilder kinds = new StringBuilder();
    parts.forEach(part -> kinds.append('/').append(part.kind.text));
    if (!TCP_TARGET.matcher(kinds).matches()) {
      return Optional.empty();
    }
    Part host = parts.get(parts.get(0).kind == MultiaddrProtocol.IP6ZONE ? 1 : 0);
    String name = MultiaddrValueCodec.print(host.kind, host.value);
    String zone = text(MultiaddrProtocol.IP6ZONE).map(id -> "%" + id).orElse("");
    int port = Integer.parseInt(text(MultiaddrProtocol.TCP).orElseThrow());
    return Optional.of(new TcpTarget(name + zone, family(host.kind), port, webSocket(name)));
  }

  /** Returns the name of a {@code /dnsaddr/} address, unless the address leads through a relay. */
  public Optional<String> dnsAddrName() {
    return parts.get(0).kind == MultiaddrProtocol.DNSADDR
            && part(MultiaddrProtocol.P2P_CIRCUIT).isEmpty()
        ? text(MultiaddrProtocol.DNSADDR)
        : Optional.empty();
  }

  /**
   * Returns whether this address leads to a TCP socket without a relay, possibly after a lookup.
   */
  public boolean isDirect() {
    return tcpTarget().isPresent() || dnsAddrName().isPresent();
  }

  private static TcpTarget.Family family(MultiaddrProtocol host) {
    return switch (host) {
      case DNS -> TcpTarget.Family.ANY;
      case DNS4 -> TcpTarget.Family.IP4;
      case DNS6 -> TcpTarget.Family.IP6;
      default -> TcpTarget.Family.LITERAL;
    };
  }

  private Optional<TcpTarget.WebSocket> webSocket(String host) {
    boolean secure =
        part(MultiaddrProtocol.WSS).isPresent() || part(MultiaddrProtocol.TLS).isPresent();
    if (!secure && part(MultiaddrProtocol.WS).isEmpty()) {
      return Optional.empty();
    }
    String path =
        part(MultiaddrProtocol.HTTP_PATH)
            .map(part -> new String(part.value, StandardCharsets.UTF_8))
            .orElse("");
    return Optional.of(
        new TcpTarget.WebSocket(
            secure,
            text(MultiaddrProtocol.SNI).orElse(host),
            path.startsWith("/") ? path : "/" + path));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Multiaddr that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Returns the string form, which {@link #parse} converts back to an equal address. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    for (Part part : parts) {
      text.append('/').append(part.kind.text);
      if (part.kind.value != MultiaddrProtocol.Value.NONE) {
        text.append('/').append(MultiaddrValueCodec.print(part.kind, part.value));
      }
    }
    return text.toString();
  }
}
