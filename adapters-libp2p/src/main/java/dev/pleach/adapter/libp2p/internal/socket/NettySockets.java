package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.ReusePort;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.TransportException;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Implements {@link Sockets} with Netty, and owns the threads that serve the sockets. Thread-safe.
 */
public final class NettySockets implements Sockets {
  private static final int THREADS_MAX = 4;
  private static final int CLOSE_MILLIS_MAX = 2_000;
  private static final int QUEUED_LOOKUPS_MAX = 64;

  /**
   * The number of concurrent DNS lookups, so that one unresponsive name server delays few other
   * lookups.
   */
  private static final int LOOKUP_THREADS = 4;

  /**
   * The buffer sizes above which a socket stops accepting bytes and below which it accepts bytes
   * again.
   */
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(128 * 1024, 256 * 1024);

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final ThreadFactory threadFactory = new DefaultThreadFactory("pleach-libp2p-io", true);

  @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 uses, lacks the replacement.
  private final EventLoopGroup group =
      new NioEventLoopGroup(
          Math.min(THREADS_MAX, Math.max(2, Runtime.getRuntime().availableProcessors())),
          (ThreadFactory) this::thread);

  /** Runs DNS lookups. The JDK blocks during a lookup, so lookups must not run on an event loop. */
  private final ThreadPoolExecutor lookupExecutor =
      new ThreadPoolExecutor(
          LOOKUP_THREADS,
          LOOKUP_THREADS,
          5,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(QUEUED_LOOKUPS_MAX),
          new DefaultThreadFactory("pleach-libp2p-names", true));

  private final List<Channel> servers = new CopyOnWriteArrayList<>();

  /** The bound addresses, with the actual ports. A wildcard address represents every interface. */
  private final List<Multiaddr> bound = new CopyOnWriteArrayList<>();

  private final int connectMillisMax;
  private final PipelineConfigurer pipelineConfigurer;
  private final NameResolver resolver;

  public NettySockets(Libp2pOptions options, NameResolver resolver) {
    this.connectMillisMax = options.limit(Limit.DIAL_ADDRESS_MILLIS_MAX);
    this.pipelineConfigurer = new PipelineConfigurer(options.tls(), options.origins());
    this.resolver = resolver;
    lookupExecutor.allowCoreThreadTimeOut(true);
  }

  @Override
  public void listen(List<Multiaddr> addresses, Function<Carrier, Link> accepted) {
    try {
      for (Multiaddr address : addresses) {
        bound.add(address.withoutPeer().withHostAndPort(bind(address, accepted)));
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
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(group)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    if (channel.remoteAddress() instanceof InetSocketAddress) {
                      initializer.accept(channel.pipeline());
                      channel.pipeline().addLast(new SocketCarrier(channel, accepted));
                    } else { // The socket is already closed.
                      ChannelFuture unused = channel.close();
                    }
                  }
                });
    ChannelFuture bound =
        bootstrap.bind(new InetSocketAddress(target.host(), target.port())).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new TransportException(
          "cannot listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
    }
    servers.add(bound.channel());
    int port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
    // Do not use the channel's address. The channel reports every wildcard address as "::", even
    // one for IPv4 only.
    return new InetSocketAddress(target.host(), port);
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
   * the addresses of all interfaces.
   */
  private static List<InetSocketAddress> reachable(InetSocketAddress bound) {
    if (!bound.getAddress().isAnyLocalAddress()) {
      return List.of(bound);
    }
    List<InetSocketAddress> all = new ArrayList<>();
    try {
      for (NetworkInterface each : IpAddresses.interfaces()) {
        for (InetAddress ip : Collections.list(each.getInetAddresses())) {
          boolean sameFamily = ip.getAddress().length == bound.getAddress().getAddress().length;
          if (sameFamily && !ip.isLinkLocalAddress()) {
            all.add(new InetSocketAddress(ip, bound.getPort()));
          }
        }
      }
    } catch (SocketException e) {
      throw new TransportException("the network interfaces cannot be listed", e);
    }
    return all;
  }

  @Override
  public void connect(
      TcpTarget target, Function<Carrier, Link> connected, Consumer<String> failed) {
    connect(Optional.empty(), target, connected, failed);
  }

  @Override
  public void connectFrom(
      InetSocketAddress local,
      TcpTarget target,
      Function<Carrier, Link> connected,
      Consumer<String> failed) {
    connect(Optional.of(local), target, connected, failed);
  }

  private void connect(
      Optional<InetSocketAddress> local,
      TcpTarget target,
      Function<Carrier, Link> connected,
      Consumer<String> failed) {
    DialRace.Connector connector =
        new DialRace.Connector() {
          @Override
          public void connect(InetSocketAddress to, DialRace race) {
            NettySockets.this.connect(local, to, new ConnectAttempt(race, target, connected), race);
          }

          @Override
          public void schedule(long millis, Runnable task) {
            NettySockets.this.schedule(millis, task);
          }
        };
    if (target.isLiteral()) {
      InetSocketAddress only = new InetSocketAddress(target.host(), target.port());
      new DialRace(List.of(only), connector, failed).tryNext();
      return;
    }
    try {
      lookupExecutor.execute(
          () -> {
            try {
              new DialRace(resolver.resolve(target), connector, failed).tryNext();
            } catch (UnknownHostException e) {
              failed.accept(String.valueOf(e.getMessage()));
            }
          });
    } catch (RejectedExecutionException e) {
      failed.accept("too many names are being looked up");
    }
  }

  /**
   * One connection attempt of a {@link DialRace}. The first attempt to connect receives the
   * protocol handlers.
   */
  private final class ConnectAttempt extends ChannelInboundHandlerAdapter {
    private final DialRace race;
    private final TcpTarget target;
    private final Function<Carrier, Link> connected;

    ConnectAttempt(DialRace race, TcpTarget target, Function<Carrier, Link> connected) {
      this.race = race;
      this.target = target;
      this.connected = connected;
    }

    /** Enables port sharing before the socket is bound. */
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      boolean unused = sharePort(context.channel()); // Needed to bind the same port twice.
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      if (!race.claim()) {
        ChannelFuture unused = context.close();
        return;
      }
      pipelineConfigurer.configureOutbound(context.pipeline(), target);
      context.pipeline().addLast(new SocketCarrier(context.channel(), connected));
      context.fireChannelActive();
      context.pipeline().remove(this);
    }
  }

  /**
   * Allows sockets with different remote addresses to share a local port. Returns false if the
   * platform does not support this.
   */
  private static boolean sharePort(Channel channel) {
    return channel.config().setOption(ChannelOption.SO_REUSEADDR, true)
        && ReusePort.option()
            .map(option -> channel.config().setOption(NioChannelOption.of(option), true))
            .orElse(false);
  }

  private void connect(
      Optional<InetSocketAddress> local,
      InetSocketAddress socket,
      ConnectAttempt attempt,
      DialRace race) {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(group)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillisMax)
            .handler(attempt);
    try {
      ChannelFuture unused =
          bootstrap
              .connect(socket, local.orElse(null))
              .addListener(
                  (Future<Void> done) -> {
                    if (!done.isSuccess()) {
                      race.failed(String.valueOf(done.cause().getMessage()));
                    }
                  });
    } catch (IllegalStateException | RejectedExecutionException e) {
      race.failed("the transport is closed");
    }
  }

  private Thread thread(Runnable task) {
    Thread thread = threadFactory.newThread(task);
    threads.add(thread);
    return thread;
  }

  /**
   * Waits for a thread to end. The event loop group reports termination shortly before its last
   * thread has ended.
   */
  private static void join(Thread thread) {
    try {
      thread.join(CLOSE_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void schedule(long millis, Runnable task) {
    try {
      var unused = group.schedule(task, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException closed) {
      // The transport is closed, so the task is no longer needed.
    }
  }

  @Override
  public void stopListening() {
    for (Channel server : servers) {
      ChannelFuture closed = server.close();
      if (!isOwnThread()) {
        closed.awaitUninterruptibly(CLOSE_MILLIS_MAX);
      }
    }
    servers.clear();
  }

  private boolean isOwnThread() {
    return threads.contains(Thread.currentThread());
  }

  /**
   * Closes the sockets and stops the threads. Does not wait if called from one of those threads.
   */
  @Override
  public void close() {
    lookupExecutor.shutdownNow();
    Future<?> ended = group.shutdownGracefully(50, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    if (!isOwnThread()) {
      ended.awaitUninterruptibly(2L * CLOSE_MILLIS_MAX);
      threads.forEach(NettySockets::join);
    }
  }
}
