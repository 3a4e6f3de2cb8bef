package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Opens the sockets for libp2p connections, over plain TCP or WebSocket. Implementations use the
 * sockets of the machine or the WebSockets of a web page. Each socket becomes a carrier, for which
 * a function from the caller creates the link.
 */
public interface Sockets {
  String NO_DNSADDR = "this platform cannot resolve /dnsaddr/; use a /dns/ address";

  /** Listens on all of the addresses, or on none if one of them fails. */
  void listen(List<Multiaddr> addresses, Function<Carrier, Link> accepted);

  /** Returns the addresses that peers can dial, based on the current addresses of this machine. */
  List<Multiaddr> listening();

  /** Returns whether targets of this type can be dialled. */
  default boolean canDial(TcpTarget target) {
    return true;
  }

  /** Returns the maximum number of sockets that may be open at a time. */
  default int socketsMax() {
    return Integer.MAX_VALUE;
  }

  /** Returns whether the addresses of this machine may change and must therefore be monitored. */
  default boolean changesNetworks() {
    return true;
  }

  /**
   * Connects to the first address of the target that responds.
   *
   * @param failed receives a short reason if no address responds
   */
  void connect(TcpTarget target, Function<Carrier, Link> connected, Consumer<String> failed);

  /**
   * Connects like {@link #connect}, from the given local address and port. Other outbound sockets
   * may use the same port, but a listening socket may not.
   */
  void connectFrom(
      InetSocketAddress local,
      TcpTarget target,
      Function<Carrier, Link> connected,
      Consumer<String> failed);

  /** Runs a task after a delay. The task never runs after {@link #close}. */
  void schedule(long millis, Runnable task);

  /**
   * Looks up the TCP addresses of a {@code /dnsaddr/} address. A successful lookup has at least one
   * result.
   */
  default void resolveDnsAddr(
      Multiaddr address, Consumer<List<Multiaddr>> resolved, Consumer<String> failed) {
    failed.accept(NO_DNSADDR);
  }

  void stopListening();

  /**
   * Closes all sockets. Gives the connections a short time to send their final bytes, and waits
   * until all resources are released.
   */
  void close();

  /** Returns whether the host accepts connections through the relays of invites. */
  default boolean listensAtRelays() {
    return true;
  }
}
