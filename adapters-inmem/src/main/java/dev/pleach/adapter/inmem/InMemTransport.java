package dev.pleach.adapter.inmem;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import dev.pleach.port.support.Lane;
import dev.pleach.port.support.internal.FutureBackports;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transport of one peer in an {@link InMemNetwork}. */
final class InMemTransport implements Transport {
  private static final Logger LOG = LoggerFactory.getLogger(InMemTransport.class);

  private final InMemNetwork network;
  private final Executor executor;
  private final InMemAddress address;
  private final AtomicReference<@Nullable TransportListener> listener = new AtomicReference<>();

  /**
   * One serial executor per remote peer. The executor is retained across reconnects, so that {@code
   * closed} is reported before the next {@code connected}.
   */
  private final Map<PeerId, Lane> serialExecutors = new ConcurrentHashMap<>();

  private volatile boolean closed;

  InMemTransport(InMemNetwork network, Executor executor, PeerId self, long number) {
    this.network = network;
    this.executor = executor;
    this.address = new InMemAddress(number, self);
  }

  @Override
  public PeerId self() {
    return address.peer();
  }

  long number() {
    return address.number();
  }

  @Override
  public void start(TransportListener callbacks) {
    if (!listener.compareAndSet(null, callbacks)) {
      throw new IllegalStateException("the transport of " + self() + " is already started");
    }
    network.register(this);
  }

  /**
   * Returns the listener for new connections. Only started transports are ever linked, so the
   * listener is set.
   */
  TransportListener listener() {
    TransportListener callbacks = listener.get();
    if (callbacks == null) {
      throw new IllegalStateException("the transport of " + self() + " was not started");
    }
    return callbacks;
  }

  Lane serialExecutorFor(PeerId remote) {
    return serialExecutors.computeIfAbsent(
        remote,
        peer ->
            new Lane(executor, e -> LOG.error("a listener of {} at {} failed", peer, self(), e)));
  }

  @Override
  public List<PeerAddress> listenAddresses() {
    return listener.get() == null || closed ? List.of() : List.of(address.toPeerAddress());
  }

  @Override
  public boolean canDial(PeerAddress other) {
    return InMemAddress.parse(other).isPresent();
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress other) {
    Optional<InMemAddress> target = InMemAddress.parse(other);
    if (target.isEmpty()) {
      return failed("not an address of the in-memory network: " + other);
    }
    if (listener.get() == null || closed) {
      return failed("the transport is not running, so " + other + " cannot be dialled");
    }
    try {
      PeerId remote = target.get().peer();
      network.link(this, target.get());
      CompletableFuture<PeerId> dialled = new CompletableFuture<>();
      serialExecutorFor(remote)
          .run(
              () ->
                  dialled.complete(
                      remote)); // Runs after the connected callback, which uses the same executor.
      return dialled;
    } catch (TransportException e) {
      return FutureBackports.failedFuture(e);
    }
  }

  @Override
  public Optional<PeerDiscovery> discovery() {
    return Optional.of((topic, callbacks) -> network.discovery().join(this, topic, callbacks));
  }

  @Override
  public Optional<Broadcaster> broadcaster() {
    return Optional.of(network.pubSub().broadcasterFor(this));
  }

  private static CompletionStage<PeerId> failed(String reason) {
    return FutureBackports.failedFuture(new TransportException(reason));
  }

  @Override
  public void close() {
    closed = true;
    network.discovery().leave(this);
    network.pubSub().leave(this);
    network.unregister(this).forEach(link -> link.end(this).close("the transport is closing"));
  }
}
