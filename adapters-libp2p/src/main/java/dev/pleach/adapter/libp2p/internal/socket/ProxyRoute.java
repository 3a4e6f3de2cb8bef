package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.handler.proxy.ProxyHandler;
import io.netty.handler.proxy.Socks5ProxyHandler;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * A way to a target through an HTTP or SOCKS 5 proxy.
 *
 * @param address the address of the proxy, which is unresolved if its name is unknown
 */
record ProxyRoute(
    TcpTarget target,
    Proxy.Type type,
    InetSocketAddress address,
    Optional<PasswordAuthentication> credentials) {
  /** An address for documentation (RFC 5737), which is neither local nor dialled. */
  private static final byte[] UNKNOWN_IP = {(byte) 192, 0, 2, 0};

  /** Returns the route through a proxy, or empty for a direct connection. May block. */
  static Optional<ProxyRoute> of(TcpTarget target, Proxy proxy) {
    if (!(proxy.address() instanceof InetSocketAddress given)) {
      return Optional.empty();
    }
    InetSocketAddress resolved =
        given.isUnresolved()
            ? new InetSocketAddress(given.getHostString(), given.getPort())
            : given;
    return Optional.of(new ProxyRoute(target, proxy.type(), resolved, Optional.empty()));
  }

  /**
   * Returns this route with the credentials of the default authenticator, if the proxy has asked
   * for credentials. May block.
   */
  Optional<ProxyRoute> authenticatedAfter(String failure) {
    // Netty reports the response of the proxy only as text.
    if (credentials.isPresent()
        || !(failure.contains("status: 407") || failure.contains("authMethod"))) {
      return Optional.empty();
    }
    return Optional.ofNullable(
            Authenticator.requestPasswordAuthentication(
                address.getHostString(),
                address.getAddress(),
                address.getPort(),
                type == Proxy.Type.SOCKS ? "SOCKS5" : "http",
                "proxy authentication",
                "basic",
                null,
                Authenticator.RequestorType.PROXY))
        .map(given -> new ProxyRoute(target, type, address, Optional.of(given)));
  }

  ProxyHandler newHandler() {
    if (credentials.isEmpty()) {
      return type == Proxy.Type.SOCKS
          ? new Socks5ProxyHandler(address)
          : new HttpProxyHandler(address);
    }
    String user = credentials.get().getUserName();
    String password = new String(credentials.get().getPassword());
    return type == Proxy.Type.SOCKS
        ? new Socks5ProxyHandler(address, user, password)
        : new HttpProxyHandler(address, user, password);
  }

  /**
   * Returns the address to request. The proxy resolves names, because the device may have no DNS.
   */
  InetSocketAddress destination() {
    return target.isLiteral()
        ? new InetSocketAddress(target.host(), target.port())
        : InetSocketAddress.createUnresolved(target.host(), target.port());
  }

  /**
   * Returns the address that stands for the peer. With the address of the proxy, the peer would
   * count as local, and could make this node dial local addresses.
   */
  InetSocketAddress peerAddress() {
    try {
      return new InetSocketAddress(
          target.ip().orElse(InetAddress.getByAddress(target.host(), UNKNOWN_IP)), target.port());
    } catch (UnknownHostException e) {
      throw new IllegalStateException("four bytes are a valid address", e);
    }
  }
}
