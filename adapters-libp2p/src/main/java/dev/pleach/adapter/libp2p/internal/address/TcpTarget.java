package dev.pleach.adapter.libp2p.internal.address;

import dev.pleach.port.PeerUrl;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * The destination of a TCP connection, with its WebSocket settings if it uses a WebSocket.
 *
 * @param host an IP literal or a host name
 * @param family the addresses of the host that may be used
 * @param port the port, from 0 to 65,535
 * @param webSocket the WebSocket settings, or empty for plain TCP
 */
public record TcpTarget(String host, Family family, int port, Optional<WebSocket> webSocket) {
  /** The type of host, as given by the multiaddr protocol that specifies the host. */
  public enum Family {
    /** An IP literal, which needs no DNS lookup. */
    LITERAL,
    /** A host name, of which all addresses may be used. */
    ANY,
    /** A host name, of which only the IPv4 addresses may be used. */
    IP4,
    /** A host name, of which only the IPv6 addresses may be used. */
    IP6;

    /** Returns whether a resolved address of the host name may be used. */
    public boolean allows(InetAddress ip) {
      return this == ANY || (ip.getAddress().length == 4) == (this == IP4);
    }
  }

  /**
   * The settings of a WebSocket connection.
   *
   * @param secure whether the connection uses TLS
   * @param server the name that the server's certificate must contain
   * @param path the unescaped path, which begins with a slash
   */
  public record WebSocket(boolean secure, String server, String path) {
    /** Returns the path in the form of a URL, so that Java and web pages send the same request. */
    public String encodedPath() {
      return PeerUrl.percentEncode(path, "/-._~!$&'()*+,;=:@");
    }
  }

  /** Returns whether the host is an IP literal. */
  public boolean isLiteral() {
    return family == Family.LITERAL;
  }

  /** Returns the IP address if the host is a literal. Makes no DNS lookup. */
  public Optional<InetAddress> ip() {
    try {
      return isLiteral() ? Optional.of(InetAddress.getByName(host)) : Optional.empty();
    } catch (UnknownHostException _) {
      return Optional.empty(); // The zone refers to a missing network interface.
    }
  }
}
