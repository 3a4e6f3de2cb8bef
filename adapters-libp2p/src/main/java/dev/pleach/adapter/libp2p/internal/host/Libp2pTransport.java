package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.CircuitAddress;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.gossip.GossipBroadcaster;
import dev.pleach.adapter.libp2p.internal.mdns.MdnsDiscovery;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.RelayAddress;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import dev.pleach.port.support.CallbackThreads;
import dev.pleach.port.support.Lane;
import dev.pleach.port.support.internal.Stages;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the {@link Transport} port on top of a {@link Switch}, with one {@code /pleach/sync/1}
 * stream per connection.
 */
public final class Libp2pTransport implements Transport, Switch.Listener, SyncConnection.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(Libp2pTransport.class);

  private final Switch host;
  private final Libp2pOptions options;
  private final Optional<GossipBroadcaster> gossip;
  private final Optional<MdnsDiscovery> mdns;

  private final List<CallbackThreads> ownThreads = new ArrayList<>();

  /**
   * Completes the results of dials. Dependent stages may block, which is not allowed on an event
   * loop.
   */
  private final Executor dialThreads;

  private final AddressHintFilter hintFilter;

  private final AtomicReference<@Nullable TransportListener> listener = new AtomicReference<>();
  private final Map<Link, SyncConnection> byLink = new ConcurrentHashMap<>();
  private final Map<PeerId, SyncConnection> byPeer = new ConcurrentHashMap<>();

  /**
   * For each peer, completes when the listener has been notified that the latest connection closed.
   * The next connection is reported only after that.
   */
  private final Map<PeerId, CompletableFuture<Void>> closeNotifications = new ConcurrentHashMap<>();

  private final Map<PeerId, Set<CompletableFuture<PeerId>>> waiters = new ConcurrentHashMap<>();

  /** Creates a transport without peer discovery. */
  public Libp2pTransport(Switch host, Libp2pOptions options) {
    this(host, options, Optional.empty());
  }

  /**
   * Creates a transport.
   *
   * @param mdns discovers peers on the local network; closed with the transport
   */
  public Libp2pTransport(Switch host, Libp2pOptions options, Optional<MdnsDiscovery> mdns) {
    this(host, options, mdns, Optional.empty());
  }

  /**
   * Creates a transport, possibly one of thousands in a process.
   *
   * @param shared an executor that replaces the transport's own threads; the caller remains
   *     responsible for shutting it down
   */
  public Libp2pTransport(
      Switch host, Libp2pOptions options, Optional<MdnsDiscovery> mdns, Optional<Executor> shared) {
    Function<String, Executor> threads = name -> shared.orElseGet(() -> ownThreads(name));
    this.dialThreads = threads.apply("pleach-libp2p-dial");
    this.hintFilter =
        new AddressHintFilter(InetAddress::getAllByName, threads.apply("pleach-libp2p-hint"));
    this.host = host;
    this.options = options;
    this.gossip = options.gossip() ? Optional.of(host.createGossip(threads)) : Optional.empty();
    this.mdns = mdns;
    host.registerProtocolOnInboundLinks(
        link ->
            new StreamProtocol(
                SyncStream.ID, 1, 0, stream -> new SyncStream(stream, receiver(link))));
  }

  private Executor ownThreads(String name) {
    CallbackThreads threads = new CallbackThreads(name);
    ownThreads.add(threads);
    return threads;
  }

  private SyncStream.Receiver receiver(Link link) {
    SyncConnection connection = byLink.get(link);
    return connection == null ? new RejectingReceiver(link) : connection;
  }

  /** Rejects a sync stream whose connection has just closed. */
  private record RejectingReceiver(Link link) implements SyncStream.Receiver {
    @Override
    public void opened(SyncStream stream) {
      link.fail(new WireFault(WireFault.Kind.CLOSED, "the connection is closed"));
    }

    @Override
    public boolean wantsFrame() {
      return false;
    }

    @Override
    public void frame(byte[] body) {}

    @Override
    public void writable() {}

    @Override
    public void ended(String reason) {}
  }

  @Override
  public PeerId self() {
    return host.self();
  }

  @Override
  public void start(TransportListener transportListener) {
    if (!listener.compareAndSet(null, transportListener)) {
      throw new IllegalStateException("the transport of " + self() + " has already been started");
    }
    host.start(this);
  }

  @Override
  public Optional<Broadcaster> broadcaster() {
    return gossip.map(Broadcaster.class::cast);
  }

  @Override
  public List<PeerAddress> listenAddresses() {
    byte[] id = self().multihash();
    return host.listening().stream()
        .map(address -> new PeerAddress(address + "/p2p/" + PeerIds.printMultihash(id)))
        .toList();
  }

  @Override
  public void setOnline(boolean isOnline) {
    host.setOnline(isOnline);
  }

  @Override
  public void setRelays(List<RelayAddress> relays) {
    host.setRelays(relays);
  }

  @Override
  public boolean canDial(PeerAddress address) {
    return dialable(address).isPresent();
  }

  private Optional<Multiaddr> dialable(PeerAddress address) {
    return parse(address).filter(Libp2pTransport::isPeerAddress).filter(host::canDial);
  }

  @Override
  public boolean canFollow(PeerAddress hint) {
    return dialable(hint).filter(this::mayDialHint).isPresent();
  }

  /**
   * Returns whether an address hint may be dialled. An address at a relay to which this node is
   * already connected is always allowed.
   */
  private boolean mayDialHint(Multiaddr address) {
    Multiaddr first = address.relay().orElse(address);
    boolean isAtOurRelay =
        address.relay().isPresent()
            && first
                .peerMultihash()
                .flatMap(PeerIds::keyOf)
                .map(PeerId::new)
                .flatMap(host::link)
                .isPresent();
    return isAtOurRelay
        || first
            .tcpTarget()
            .filter(hintFilter::mayDial)
            .filter(this::isAsFarAsAnnouncedAddresses)
            .isPresent();
  }

  /**
   * Compares the target with the announced addresses. Behind a proxy all peers appear to be on this
   * machine, so the announced addresses are a better reference.
   */
  private boolean isAsFarAsAnnouncedAddresses(TcpTarget target) {
    return options.announce().stream()
        .flatMap(own -> parse(own).flatMap(Multiaddr::tcpTarget).stream())
        .allMatch(own -> hintFilter.isAsFarAs(target, own));
  }

  /** Returns whether the transport can dial the address or listen on it. */
  public static boolean hasForm(PeerAddress address) {
    return parse(address)
        .filter(parsed -> isPeerAddress(parsed) || parsed.relay().isPresent())
        .isPresent();
  }

  private static Optional<Multiaddr> parse(PeerAddress address) {
    try {
      return Optional.of(Multiaddr.parse(address.text()));
    } catch (WireFault _) {
      return Optional.empty();
    }
  }

  private static boolean isPeerAddress(Multiaddr address) {
    boolean isCircuit = CircuitAddress.of(address).isPresent();
    return (isCircuit || address.isDirect()) && hasSupportedKeyType(address);
  }

  /**
   * Returns whether the peer id, if present, contains an Ed25519 key, the only supported type. An
   * address without a peer id accepts any peer that responds.
   */
  private static boolean hasSupportedKeyType(Multiaddr address) {
    return address.peerMultihash().map(id -> PeerIds.keyOf(id).isPresent()).orElse(true);
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    CompletableFuture<PeerId> result = new CompletableFuture<>();
    CompletableFuture<PeerId> callerResult = new CompletableFuture<>();
    Lane executor = new Lane(dialThreads, e -> LOG.error("a dial of {} failed", address, e));
    Stages.onEnd(
        result,
        (peer, e) ->
            executor.run(
                () -> {
                  if (peer != null) {
                    callerResult.complete(peer);
                  } else {
                    callerResult.completeExceptionally(
                        new TransportException("cannot dial " + address + ": " + e.getMessage()));
                  }
                }));
    try {
      startDial(dialTarget(address), result);
    } catch (TransportException e) {
      result.completeExceptionally(e);
    }
    return callerResult;
  }

  private Multiaddr dialTarget(PeerAddress address) {
    if (listener.get() == null) {
      throw new TransportException("the transport is not running");
    }
    Multiaddr target;
    try {
      target = Multiaddr.parse(address.text());
    } catch (WireFault e) {
      throw new TransportException(e.text());
    }
    if (!isPeerAddress(target)) {
      throw new TransportException(
          "the address must be /ip…|dns…/tcp/…, optionally with /ws, /wss or"
              + " /p2p-circuit, and the peer must have an Ed25519 key");
    }
    return target;
  }

  private void startDial(Multiaddr target, CompletableFuture<PeerId> result) {
    Optional<PeerId> expected = target.peerMultihash().flatMap(PeerIds::keyOf).map(PeerId::new);
    if (expected.isPresent() && expected.get().equals(self())) {
      throw new TransportException("the address belongs to this node");
    }
    int millis = options.limit(Limit.DIAL_MILLIS_MAX);
    host.schedule(
        millis,
        () ->
            result.completeExceptionally(
                new TransportException("the dial took longer than " + millis + " ms")));
    Optional<Link> known = expected.flatMap(host::link);
    if (known.isPresent()) {
      completeWhenOpen(known.get(), result);
      return;
    }
    Stages.onEnd(
        host.dial(target, expected),
        (link, e) -> {
          if (link == null) {
            boolean isWrapped = e instanceof CompletionException && e.getCause() != null;
            result.completeExceptionally(isWrapped ? e.getCause() : e);
          } else {
            completeWhenOpen(link, result);
          }
        });
  }

  private void completeWhenOpen(Link link, CompletableFuture<PeerId> result) {
    SyncConnection connection = byLink.get(link);
    if (connection == null && isForRelaying(link)) {
      link.execute(
          () -> {
            SyncConnection current = byLink.get(link);
            completeWhenOpen(current == null ? openSync(link) : current, result);
          });
    } else if (connection == null) {
      // The link has already closed, or was just authenticated on another thread and has not been
      // reported yet.
      awaitInboundConnection(
          link.remote(),
          result,
          new TransportException(link.name() + ": the connection is closed"));
    } else {
      completeWhenOpen(connection, result);
    }
  }

  /**
   * Completes the result when the connection opens, or when the connection that replaced it during
   * opening does.
   */
  private void completeWhenOpen(SyncConnection connection, CompletableFuture<PeerId> result) {
    Stages.onEnd(
        connection.opened(),
        (peer, e) -> {
          if (peer != null && !connection.isEnded()) {
            result.complete(peer);
            return;
          }
          Throwable failure = e == null ? new TransportException("the connection is closed") : e;
          Optional<Link> current = host.link(connection.remote());
          if (current.isPresent() && !current.get().equals(connection.link())) {
            completeWhenOpen(current.get(), result);
          } else {
            awaitInboundConnection(connection.remote(), result, failure);
          }
        });
  }

  /**
   * Waits for the peer's inbound connection before it fails a dial. If both sides dialled at the
   * same time, the peer may close the outbound connection before the surviving inbound connection
   * arrives.
   */
  private void awaitInboundConnection(
      PeerId peer, CompletableFuture<PeerId> result, Throwable failure) {
    waiters.compute(
        peer,
        (_, old) -> {
          Set<CompletableFuture<PeerId>> all = old == null ? ConcurrentHashMap.newKeySet() : old;
          all.add(result);
          return all;
        });
    SyncConnection existing = byPeer.get(peer);
    if (existing != null) {
      notifyWaiters(existing);
    }
    host.schedule(
        options.limit(Limit.SIMULTANEOUS_DIAL_MILLIS_MAX),
        () -> {
          waiters.computeIfPresent(
              peer, (_, all) -> all.remove(result) && all.isEmpty() ? null : all);
          result.completeExceptionally(failure);
        });
  }

  private void notifyWaiters(SyncConnection connection) {
    Stages.ignore(
        connection
            .opened()
            .thenAccept(
                peer -> {
                  Set<CompletableFuture<PeerId>> waiting = waiters.remove(peer);
                  if (waiting != null) {
                    waiting.forEach(result -> result.complete(peer));
                  }
                }));
  }

  // ---- links

  @Override
  public void onLinkOpened(Link link) {
    if (!isForRelaying(link)) {
      openSync(link);
    }
  }

  /**
   * Returns whether the link was dialled only to use the peer as a relay. A relay need not support
   * the sync protocol, so the sync stream is opened only if the caller dials the relay as a peer.
   */
  private boolean isForRelaying(Link link) {
    return link.isDialer()
        && host.isRelay(link.remote())
        && host.link(link.remote()).equals(Optional.of(link));
  }

  private SyncConnection openSync(Link link) {
    SyncConnection connection = new SyncConnection(link, this, options);
    if (byLink.put(link, connection) == null) {
      hintFilter.onConnected(link.socketAddress());
    }
    if (link.isDialer()) {
      boolean isOpened =
          link.open(List.of(SyncStream.ID), false, stream -> new SyncStream(stream, connection));
      if (!isOpened) {
        connection.ended("the connection is closed");
      }
    }
    return connection;
  }

  @Override
  public void networkChanged() {
    mdns.ifPresent(MdnsDiscovery::networkChanged);
    TransportListener transportListener = listener.get();
    if (transportListener != null) {
      transportListener.networkChanged();
    }
  }

  @Override
  public void onReserved() {
    TransportListener transportListener = listener.get();
    if (transportListener != null) {
      transportListener.addressesChanged();
    }
  }

  @Override
  public void onLinkClosed(Link link, String reason) {
    SyncConnection connection = byLink.get(link);
    if (connection != null) {
      connection.finish(reason);
    }
  }

  @Override
  public void opened(SyncConnection connection) {
    TransportListener transportListener = listener.get();
    if (transportListener == null) {
      throw new IllegalStateException("a connection was opened before the transport was started");
    }
    PeerId peer = connection.remote();
    CompletableFuture<Void> end = new CompletableFuture<>();
    Optional<SyncConnection> old;
    Optional<CompletableFuture<Void>> previousEnd;
    synchronized (byPeer) {
      // Of two competing connections, the one being closed may open its stream last. It must not
      // replace the other one.
      if (!host.link(peer).equals(Optional.of(connection.link()))) {
        connection.close("another connection to this peer stays");
        return;
      }
      old = Optional.ofNullable(byPeer.put(peer, connection));
      previousEnd = Optional.ofNullable(closeNotifications.put(peer, end));
    }
    old.ifPresent(other -> other.close("a newer connection to this peer stays"));
    Runnable onClosed =
        () -> {
          closeNotifications.remove(peer, end);
          end.complete(null);
        };
    if (previousEnd.isEmpty()) {
      connection.report(
          transportListener, onClosed); // Report now, so nothing is lost if it closes immediately.
    } else {
      Runnable report = () -> connection.report(transportListener, onClosed);
      Stages.ignore(previousEnd.get().thenRun(() -> connection.link().execute(report)));
    }
    notifyWaiters(connection);
  }

  @Override
  public void ending(SyncConnection connection) {
    host.removeFromTable(connection.link());
    if (byLink.remove(connection.link(), connection)) {
      hintFilter.onDisconnected(connection.link().socketAddress());
    }
    byPeer.remove(connection.remote(), connection);
  }

  @Override
  public Optional<PeerDiscovery> discovery() {
    return mdns.map(PeerDiscovery.class::cast);
  }

  @Override
  public void close() {
    mdns.ifPresent(MdnsDiscovery::close);
    List.copyOf(byPeer.values()).forEach(connection -> connection.close("the transport closes"));
    host.close();
    gossip.ifPresent(GossipBroadcaster::close);
    ownThreads.forEach(CallbackThreads::close);
  }
}
