package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.LocalInterfaces;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.TransportException;
import dev.pleach.port.support.JoinableThreads;
import io.netty.channel.ChannelPipeline;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Implements {@link Sockets} with Netty, and owns the threads that serve the sockets. Thread-safe.
 */
public final class NettySockets implements Sockets {
  private static final int CLOSE_SECONDS_MAX = 2;

  private final EventLoops loops = new EventLoops();
  private final JoinableThreads timerThread = new JoinableThreads("pleach-libp2p-timer");
  private final ScheduledThreadPoolExecutor timers =
      new ScheduledThreadPoolExecutor(1, timerThread);
  private final List<SocketAcceptor> acceptors = new CopyOnWriteArrayList<>();

  /** The bound addresses, with the actual ports. A wildcard address represents every interface. */
  private final List<Multiaddr> bound = new CopyOnWriteArrayList<>();

  private final PipelineConfigurer pipelineConfigurer;
  private final NettyDialer dialer;

  public NettySockets(Libp2pOptions options, NameResolver resolver) {
    timers.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    this.pipelineConfigurer = new PipelineConfigurer(options.tls(), options.origins());
    this.dialer =
        new NettyDialer(
            loops,
            timers,
            options.limit(Limit.DIAL_ADDRESS_MILLIS_MAX),
            pipelineConfigurer,
            resolver);
  }

  @Override
  public void listen(List<Multiaddr> addresses, Function<Carrier, Link> accepted) {
    try {
      for (Multiaddr address : addresses) {
        InetSocketAddress socket =
            address
                .tcpTarget()
                .flatMap(this::sharedSocket)
                .orElseGet(() -> bind(address, accepted));
        bound.add(address.withoutPeer().withHostAndPort(socket));
      }
    } catch (WireFault e) {
      throw new IllegalStateException("a bound address must be valid", e);
    } catch (TransportException e) {
      stopListening();
      bound.clear();
      throw e;
    }
  }

  @Override
  public List<Multiaddr> listening() {
    List<Multiaddr> all = new ArrayList<>();
    for (Multiaddr address : bound) {
      TcpTarget target = address.tcpTarget().orElseThrow();
      try {
        for (InetSocketAddress socket :
            reachable(new InetSocketAddress(target.host(), target.port()))) {
          all.add(address.withHostAndPort(socket));
        }
      } catch (WireFault e) {
        throw new IllegalStateException("a bound address must be valid", e);
      }
    }
    return List.copyOf(all);
  }

  @Override
  public int socketsMax() {
    return OpenFileLimit.socketsMax();
  }

  /**
   * Returns the address of a wildcard target if the wildcard of the other IP version is bound. Such
   * a socket accepts both versions, so a second socket would find the port in use.
   */
  private Optional<InetSocketAddress> sharedSocket(TcpTarget target) {
    return bound.stream()
        .map(address -> address.tcpTarget().orElseThrow())
        .filter(
            other -> isWildcard(target) && isWildcard(other) && !other.host().equals(target.host()))
        .filter(other -> target.port() == 0 || target.port() == other.port())
        .filter(
            other ->
                other
                    .webSocket()
                    .map(TcpTarget.WebSocket::secure)
                    .equals(target.webSocket().map(TcpTarget.WebSocket::secure)))
        .findFirst()
        .map(other -> new InetSocketAddress(target.host(), other.port()));
  }

  private static boolean isWildcard(TcpTarget target) {
    return target.ip().filter(InetAddress::isAnyLocalAddress).isPresent();
  }

  private InetSocketAddress bind(Multiaddr address, Function<Carrier, Link> accepted) {
    TcpTarget target =
        address
            .tcpTarget()
            .filter(TcpTarget::isLiteral)
            .orElseThrow(
                () ->
                    new TransportException(
                        "cannot listen on "
                            + address
                            + ": the address must be /ip…/tcp/…, optionally with /ws"));
    Consumer<ChannelPipeline> initializer = inboundInitializer(address, target);
    try {
      SocketAcceptor acceptor =
          SocketAcceptor.start(
              new InetSocketAddress(target.host(), target.port()),
              socket -> InboundInitializer.register(socket, loops, initializer, accepted));
      acceptors.add(acceptor);
      // The socket would report every wildcard address as "::", even one for IPv4 only.
      return new InetSocketAddress(target.host(), acceptor.port());
    } catch (IOException | SecurityException e) {
      throw new TransportException("cannot listen on " + address + ": " + e.getMessage(), e);
    }
  }

  private Consumer<ChannelPipeline> inboundInitializer(Multiaddr address, TcpTarget target) {
    try {
      return pipelineConfigurer.inboundInitializer(target);
    } catch (TransportException e) {
      throw new TransportException("cannot listen on " + address + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns the addresses at which a bound socket is reachable. For a wildcard address, these are
   * the addresses of all interfaces, or only loopback while the interfaces cannot be listed.
   */
  private static List<InetSocketAddress> reachable(InetSocketAddress bound) {
    if (!bound.getAddress().isAnyLocalAddress()) {
      return List.of(bound);
    }
    int length = bound.getAddress().getAddress().length;
    return LocalInterfaces.addresses()
        .orElseGet(() -> List.of(NetUtil.LOCALHOST4, NetUtil.LOCALHOST6))
        .stream()
        .filter(ip -> ip.getAddress().length == length && !ip.isLinkLocalAddress())
        .map(ip -> new InetSocketAddress(ip, bound.getPort()))
        .toList();
  }

  @Override
  public void connect(
      TcpTarget target, Function<Carrier, Link> connected, Consumer<String> failed) {
    NettyThreadLocals.runAndRemove(() -> dialer.connect(target, connected, failed));
  }

  @Override
  public void resolveDnsAddr(
      Multiaddr address, Consumer<List<Multiaddr>> resolved, Consumer<String> failed) {
    dialer.resolveDnsAddr(address, resolved, failed);
  }

  @Override
  public void connectFrom(
      InetSocketAddress local,
      TcpTarget target,
      Function<Carrier, Link> connected,
      Consumer<String> failed) {
    NettyThreadLocals.runAndRemove(
        () -> dialer.connectDirectly(Optional.of(local), target, connected, failed));
  }

  @Override
  public void schedule(long millis, Runnable task) {
    dialer.schedule(millis, task);
  }

  @Override
  public void stopListening() {
    acceptors.forEach(SocketAcceptor::close);
    acceptors.clear();
  }

  /** Closes the sockets and stops the threads. Does not wait if called from an event loop. */
  @Override
  public void close() {
    stopListening();
    dialer.close();
    timers.getQueue().clear();
    timers.shutdown();
    loops.close();
    if (!loops.ownsCurrentThread()) {
      loops.join();
      timerThread.join(CLOSE_SECONDS_MAX);
    }
  }
}
