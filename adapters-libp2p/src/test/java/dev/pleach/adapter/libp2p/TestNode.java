package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.host.Libp2pTransport;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.adapter.libp2p.internal.identify.Ping;
import dev.pleach.adapter.libp2p.internal.socket.NameResolver;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A loopback transport for tests, which records all events that its listener receives. */
final class TestNode implements TransportListener, AutoCloseable {
  /** The timeout for any loopback operation, long enough for a busy machine. */
  static final int TIMEOUT_SECONDS = 30;

  static final PeerAddress LOOPBACK = new PeerAddress("/ip4/127.0.0.1/tcp/0");

  /** Records the listener events of one connection. */
  final class RecordedConnection implements ConnectionListener {
    final Connection connection;
    final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
    final BlockingQueue<String> writable = new LinkedBlockingQueue<>();
    final BlockingQueue<String> closed = new LinkedBlockingQueue<>();

    RecordedConnection(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void frame(byte[] frame) {
      boolean shouldConsume =
          consumes; // Read first: the test may change it after seeing the frame.
      frames.add(frame);
      if (shouldConsume) {
        connection.consumed(frame.length);
      }
    }

    @Override
    public void writable() {
      writable.add("");
    }

    @Override
    public void closed(String reason) {
      open.remove(this);
      closed.add(reason);
    }

    byte[] nextFrame() throws InterruptedException {
      return await(frames);
    }
  }

  final SigningKey key;
  final List<String> faults = new CopyOnWriteArrayList<>();
  final BlockingQueue<String> faultQueue = new LinkedBlockingQueue<>();
  final Switch host;
  final Transport transport;
  final BlockingQueue<RecordedConnection> connected = new LinkedBlockingQueue<>();
  final List<RecordedConnection> open = new CopyOnWriteArrayList<>();
  volatile boolean consumes = true;

  TestNode(int seed, Libp2pOptions options) {
    this(seed, options, InetAddress::getAllByName);
  }

  TestNode(SigningKey key, Libp2pOptions options) {
    this(key, options, InetAddress::getAllByName);
  }

  TestNode(int seed, Libp2pOptions options, NameResolver resolver) {
    this(key(seed), options, resolver);
  }

  TestNode(
      int seed, Libp2pOptions options, NameResolver resolver, Predicate<InetAddress> isDialable) {
    this(key(seed), options, resolver, isDialable);
  }

  private static SigningKey key(int seed) {
    byte[] bytes = new byte[32];
    new Random(seed).nextBytes(bytes);
    return SigningKey.ofSeed(bytes);
  }

  private TestNode(SigningKey key, Libp2pOptions options, NameResolver resolver) {
    this(key, options, resolver, IpAddresses::isPublic);
  }

  private TestNode(
      SigningKey key,
      Libp2pOptions options,
      NameResolver resolver,
      Predicate<InetAddress> isDialable) {
    this.key = key;
    this.host =
        new Switch(
            key,
            options,
            new SecureRandom()::nextBytes,
            System::nanoTime,
            line -> {
              faults.add(line);
              faultQueue.add(line);
            },
            resolver,
            isDialable);
    this.transport = new Libp2pTransport(host, options);
  }

  /** Returns a started node that listens on any loopback port. */
  static TestNode started(int seed) {
    return started(seed, Libp2pOptions.defaults());
  }

  static TestNode started(int seed, Libp2pOptions options) {
    return listening(seed, options, "/ip4/127.0.0.1/tcp/0");
  }

  static TestNode listening(int seed, Libp2pOptions options, String... addresses) {
    PeerAddress[] all = Stream.of(addresses).map(PeerAddress::new).toArray(PeerAddress[]::new);
    TestNode node = new TestNode(seed, options.withListen(all));
    node.transport.start(node);
    return node;
  }

  /** Pings a peer. The result completes with the round-trip time in nanoseconds. */
  CompletionStage<Long> ping(PeerId peer) {
    CompletableFuture<Long> result = new CompletableFuture<>();
    Link link = host.link(peer).orElseThrow();
    byte[] payload = new byte[Ping.BYTES];
    new SecureRandom().nextBytes(payload);
    boolean isAlive =
        link.execute(
            () ->
                assertThat(
                        link.open(
                            List.of(Ping.ID),
                            true,
                            stream ->
                                new PingClient(stream, payload, System::nanoTime, 10_000, result)))
                    .isTrue());
    assertThat(isAlive).isTrue();
    return result;
  }

  PeerId id() {
    return transport.self();
  }

  PeerAddress address() {
    return transport.listenAddresses().get(0);
  }

  @Override
  public ConnectionListener connected(Connection connection) {
    RecordedConnection recorded = new RecordedConnection(connection);
    open.add(recorded);
    connected.add(recorded);
    return recorded;
  }

  /** Dials the other node and returns the local end of the connection. */
  RecordedConnection dial(TestNode other) throws Exception {
    assertThat(get(transport.dial(other.address()))).isEqualTo(other.id());
    return await(connected);
  }

  static <T> T await(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(next).describedAs("an element within %s s", TIMEOUT_SECONDS).isNotNull();
    return next;
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    transport.close();
  }
}
