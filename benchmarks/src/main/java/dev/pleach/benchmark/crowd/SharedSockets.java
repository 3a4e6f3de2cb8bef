package dev.pleach.benchmark.crowd;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.socket.NettySockets;
import dev.pleach.adapter.libp2p.internal.socket.Sockets;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Provides the sockets of all simulated devices on one set of network threads. A device can dial
 * only the node. Each device announces an address that closes every connection immediately, because
 * a phone behind a router is unreachable. Thread-safe.
 */
final class SharedSockets implements AutoCloseable {
  private final NettySockets sockets =
      new NettySockets(Libp2pOptions.defaults(), InetAddress::getAllByName);
  private final ServerSocket router = new ServerSocket(0, 1_024, InetAddress.getLoopbackAddress());
  private final AtomicLong dialCount = new AtomicLong();
  private final List<Multiaddr> announced;
  private final int nodePort;

  SharedSockets(int nodePort) throws IOException {
    this.nodePort = nodePort;
    this.announced = List.of(Multiaddr.ofTcp((InetSocketAddress) router.getLocalSocketAddress()));
    Workers.named("crowd-router").newThread(this::rejectConnections).start();
  }

  private void rejectConnections() {
    while (!router.isClosed()) {
      try {
        router.accept().close();
        dialCount.incrementAndGet();
      } catch (IOException _) {
        // The server socket was closed, or the dialler has disconnected.
      }
    }
  }

  /** Returns how often the node has dialled a device. */
  long dialCount() {
    return dialCount.get();
  }

  Sockets forDevice() {
    return new DeviceSockets();
  }

  @Override
  public void close() throws IOException {
    router.close();
    sockets.close();
  }

  private final class DeviceSockets implements Sockets {
    private volatile boolean isClosed;

    @Override
    public void listen(List<Multiaddr> addresses, Function<Carrier, Link> accepted) {}

    @Override
    public List<Multiaddr> listening() {
      return announced;
    }

    @Override
    public boolean canDial(TcpTarget target) {
      return target.port() == nodePort && target.host().equals("127.0.0.1");
    }

    @Override
    public boolean changesNetworks() {
      return false;
    }

    @Override
    public void connect(
        TcpTarget target, Function<Carrier, Link> connected, Consumer<String> failed) {
      if (canDial(target)) {
        sockets.connect(target, connected, failed);
      } else {
        failed.accept("only the node can be reached");
      }
    }

    @Override
    public void connectFrom(
        InetSocketAddress local,
        TcpTarget target,
        Function<Carrier, Link> connected,
        Consumer<String> failed) {
      failed.accept("only the node can be reached");
    }

    @Override
    public void schedule(long millis, Runnable task) {
      sockets.schedule(
          millis,
          () -> {
            if (!isClosed) {
              task.run();
            }
          });
    }

    @Override
    public void stopListening() {}

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
