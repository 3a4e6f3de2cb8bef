package dev.pleach.browser.page;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.socket.Sockets;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Provides the libp2p sockets of a web page. A page can dial only WebSockets, and listens only in a
 * test network.
 */
public final class PageSockets implements Sockets {
  private final Network network;
  private List<Multiaddr> listening = List.of();
  private boolean closed;

  PageSockets(Network network) {
    this.network = network;
  }

  @Override
  public void listen(List<Multiaddr> addresses, Function<Carrier, Link> accepted) {
    String address = network.listen(socket -> WebSocketCarrier.accept(socket, accepted));
    try {
      listening = address.isEmpty() ? List.of() : List.of(Multiaddr.parse(address));
    } catch (WireFault e) {
      throw new IllegalArgumentException("invalid listen address " + address, e);
    }
  }

  @Override
  public List<Multiaddr> listening() {
    return listening;
  }

  @Override
  public boolean listensAtRelays() {
    return false;
  }

  @Override
  public boolean canDial(TcpTarget target) {
    return target.webSocket().isPresent();
  }

  @Override
  public void connect(
      TcpTarget target, Function<Carrier, Link> connected, Consumer<String> failed) {
    if (target.webSocket().isEmpty()) {
      failed.accept("a web page can dial only addresses with /ws or /wss");
    } else {
      WebSocketCarrier.connect(network, target, target.webSocket().get(), connected, failed);
    }
  }

  @Override
  public void connectFrom(
      InetSocketAddress local,
      TcpTarget target,
      Function<Carrier, Link> connected,
      Consumer<String> failed) {
    failed.accept("a web page cannot choose its local port");
  }

  @Override
  public void schedule(long millis, Runnable task) {
    var _ =
        EventLoop.schedule(
            millis,
            () -> {
              if (!closed) {
                task.run();
              }
            });
  }

  @Override
  public void stopListening() {}

  @Override
  public void close() {
    closed = true;
  }
}
