package dev.pleach.adapter.libp2p.internal.host;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.AnnouncedAddressParser;
import dev.pleach.adapter.libp2p.internal.address.CircuitAddress;
import dev.pleach.adapter.libp2p.internal.address.IpAddresses;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.gossip.GossipBroadcaster;
import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.identify.IdentifyStreams;
import dev.pleach.adapter.libp2p.internal.identify.Ping;
import dev.pleach.adapter.libp2p.internal.identify.PushRateLimiter;
import dev.pleach.adapter.libp2p.internal.nat.RateLimiter;
import dev.pleach.adapter.libp2p.internal.relay.RelayClient;
import dev.pleach.adapter.libp2p.internal.relay.RelayMessage;
import dev.pleach.adapter.libp2p.internal.relay.RelayServer;
import dev.pleach.adapter.libp2p.internal.socket.NameResolver;
import dev.pleach.adapter.libp2p.internal.socket.NettySockets;
import dev.pleach.adapter.libp2p.internal.socket.Sockets;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Futures;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.PingSchedule;
import dev.pleach.adapter.libp2p.internal.stream.ProtocolStack;
import dev.pleach.adapter.libp2p.internal.stream.Session;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.adapter.libp2p.internal.stream.Upgrade;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.RelayAddress;
import dev.pleach.port.Ticker;
import dev.pleach.port.TransportException;
import dev.pleach.port.support.internal.FaultLog;
import dev.pleach.port.support.internal.FutureBackports;
import dev.pleach.port.support.internal.Stages;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the connections of a libp2p host: listens, dials, authenticates peers and maintains one
 * connection per peer. Serves identify, ping and all registered protocols. Thread-safe.
 */
public final class Switch implements Link.Host, RelayClient.Host, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Switch.class);
  private static final int SECRET_BYTES = 64;
  private static final String OFFLINE = "this node is offline; call setOnline(true) first";

  /** The maximum number of addresses that a relay sends to a peer that makes a reservation. */
  private static final int RELAY_ADDRESSES_MAX = 16;

  /** Receives link events, on the event loops of the links. */
  public interface Listener {
    /**
     * Reports that the peer is authenticated and that the link is the current link to the peer.
     * Streams can now be opened.
     */
    void onLinkOpened(Link link);

    /** Reports that a previously reported link has closed. */
    void onLinkClosed(Link link, String reason);

    /** Reports that the device has moved to another network. */
    default void networkChanged() {}

    /** Reports that peers can now dial this node through a relay. */
    default void onReserved() {}
  }

  private final SigningKey identity;
  private final PeerId self;
  private final Libp2pOptions options;
  private final Entropy entropy;
  private final Ticker ticker;
  private final FaultLog faultLog;
  private final Sockets sockets;
  private final ConnectionLimits limits;
  private final PendingLinks<Link> pending;
  private final LinkTable<Link> table;
  private final List<Function<Link, Optional<StreamProtocol>>> protocols =
      new CopyOnWriteArrayList<>();
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private final Map<PeerId, Identify> identified = new ConcurrentHashMap<>();
  private final Map<Link, CompletableFuture<Link>> dials = new ConcurrentHashMap<>();
  private final AtomicLong streamsFailed = new AtomicLong();
  private final List<Multiaddr> announced;
  private final RelayClient relays;
  private final DirectLinkUpgrader upgrader;
  private final PublicAddressDiscovery publicAddresses;
  private volatile Listener listener = NO_OP_LISTENER;
  private volatile BiConsumer<Link, Identify> identifyListener = (_, _) -> {};
  private final NetworkMonitor networkMonitor;
  private volatile List<Multiaddr> configuredRelays = List.of();
  private volatile List<Multiaddr> relayAddresses = List.of();

  /**
   * The running dials by address. A server that relays and hosts is dialled for both purposes at
   * once.
   */
  private final Map<Multiaddr, CompletableFuture<Link>> runningDials = new ConcurrentHashMap<>();

  private final OfflineGate offlineGate = new OfflineGate();
  private volatile boolean closed;

  private static final Listener NO_OP_LISTENER =
      new Listener() {
        @Override
        public void onLinkOpened(Link link) {}

        @Override
        public void onLinkClosed(Link link, String reason) {}
      };

  public Switch(
      SigningKey identity,
      Libp2pOptions options,
      Entropy entropy,
      Ticker ticker,
      Consumer<String> faults) {
    this(
        identity,
        options,
        entropy,
        ticker,
        faults,
        InetAddress::getAllByName,
        IpAddresses::isPublic);
  }

  public Switch(
      SigningKey identity,
      Libp2pOptions options,
      Entropy entropy,
      Ticker ticker,
      Consumer<String> faults,
      NameResolver names,
      Predicate<InetAddress> isDialable) {
    this(identity, options, entropy, ticker, faults, new NettySockets(options, names), isDialable);
  }

  /**
   * Creates a host.
   *
   * @param faults receives one log line for each protocol violation by an untrusted peer
   * @param sockets the socket layer, which is closed with the host
   * @param isDialable selects the IP addresses that may be dialled when an untrusted peer supplies
   *     them
   */
  public Switch(
      SigningKey identity,
      Libp2pOptions options,
      Entropy entropy,
      Ticker ticker,
      Consumer<String> faults,
      Sockets sockets,
      Predicate<InetAddress> isDialable) {
    this.identity = identity;
    this.self = new PeerId(identity.publicKey());
    this.options = options;
    this.announced =
        options.announce().stream()
            .map(one -> AnnouncedAddressParser.parseWithoutPeerId(one.text(), self))
            .toList();
    this.entropy = entropy;
    this.ticker = ticker;
    this.faultLog = new FaultLog(ticker, faults);
    this.sockets = sockets;
    this.limits = new ConnectionLimits(options, sockets.socketsMax(), ticker, faults);
    this.pending = new PendingLinks<>(limits.beingSetUp().max());
    this.table =
        new LinkTable<>(self, limits.authenticated().max(), options.limit(Limit.DIAL_MILLIS_MAX));
    this.relays = new RelayClient(this, Switch::unixSeconds);
    RateLimiter dials = new RateLimiter(options.limit(Limit.DIRECT_DIALS_PER_MINUTE_MAX), ticker);
    this.networkMonitor = new NetworkMonitor(this, options.limit(Limit.DIAL_MILLIS_MAX));
    this.upgrader = new DirectLinkUpgrader(this, sockets, options, ticker, isDialable, dials);
    this.publicAddresses = new PublicAddressDiscovery(this, sockets, options, isDialable, dials);
    registerPingAndIdentify();
    registerRelayProtocols();
  }

  private static long unixSeconds() {
    return System.currentTimeMillis() / 1_000;
  }

  /** Registers the circuit relay protocols. A circuit is never relayed through another circuit. */
  private void registerRelayProtocols() {
    int streams = options.limit(Limit.INBOUND_STREAMS_MAX);
    protocols.add(
        link -> link.isRelayed() ? Optional.empty() : Optional.of(relays.protocol(link, streams)));
    protocols.add(upgrader::protocol);
    if (options.relay()) {
      RelayServer server =
          new RelayServer(
              identity, options, this::link, this::addressesWithPeerId, Switch::unixSeconds);
      protocols.add(
          link -> link.isRelayed() ? Optional.empty() : Optional.of(server.protocol(link)));
      protocols.add(publicAddresses::protocol);
    }
  }

  /** Returns this node's own listen addresses, each with its peer id. */
  private List<Multiaddr> addressesWithPeerId() {
    List<Multiaddr> addresses = new ArrayList<>();
    for (Multiaddr address : announced.isEmpty() ? sockets.listening() : announced) {
      if (address.tcpTarget().isPresent() && addresses.size() < RELAY_ADDRESSES_MAX) {
        addresses.add(parse(address + "/p2p/" + self));
      }
    }
    return addresses;
  }

  /** Registers ping, identify and identify push. */
  private void registerPingAndIdentify() {
    long idle = options.limit(Limit.STREAM_IDLE_MILLIS_MAX);
    int streams = options.limit(Limit.IDENTIFY_STREAMS_MAX);
    int pings = options.limit(Limit.PING_STREAMS_MAX);
    registerProtocol(_ -> new StreamProtocol(Ping.ID, pings, idle, Ping::new));
    registerProtocol(
        link ->
            new StreamProtocol(
                Identify.ID,
                streams,
                idle,
                stream -> new IdentifyStreams.Sender(stream, () -> buildIdentify(link))));
    registerProtocol(
        link -> {
          PushRateLimiter limiter =
              new PushRateLimiter(options.limit(Limit.PUSH_INTERVAL_MILLIS_MIN), ticker);
          return new StreamProtocol(
              Identify.PUSH_ID,
              streams,
              idle,
              stream ->
                  limiter.wrap(new IdentifyStreams.Receiver(stream, push -> onPush(link, push))));
        });
  }

  PeerId self() {
    return self;
  }

  /** Creates the gossip broadcaster of this host, which uses all of the host's links. */
  GossipBroadcaster createGossip(Function<String, Executor> threads) {
    int maxRelayedTopics = options.relay() ? options.limit(Limit.RELAY_TOPICS_MAX) : 0;
    GossipBroadcaster gossip =
        new GossipBroadcaster(identity, maxRelayedTopics, entropy, this::schedulePeriodic, threads);
    GossipBroadcaster.PROTOCOLS.forEach(id -> registerProtocol(link -> gossip.protocol(id, link)));
    addIdentifyListener(gossip::onIdentified);
    return gossip;
  }

  /** Registers an inbound protocol on all future links. The function receives the link. */
  public void registerProtocol(Function<Link, StreamProtocol> protocol) {
    protocols.add(link -> Optional.of(protocol.apply(link)));
  }

  /** Registers a protocol that is advertised and accepted only on links that the peer dialled. */
  void registerProtocolOnInboundLinks(Function<Link, StreamProtocol> protocol) {
    protocols.add(link -> link.isDialer() ? Optional.empty() : Optional.of(protocol.apply(link)));
  }

  public void start(Listener newListener) {
    listener = newListener;
    List<Multiaddr> wanted = options.listen().stream().map(a -> parse(a.text())).toList();
    List<Multiaddr> atRelays = wanted.stream().filter(a -> a.relay().isPresent()).toList();
    List<Multiaddr> own = wanted.stream().filter(a -> a.relay().isEmpty()).toList();
    sockets.listen(own, carrier -> accepted(carrier, Optional.empty()));
    configuredRelays = atRelays;
    if (sockets.changesNetworks()) {
      networkMonitor.start();
    }
    setRelays(List.of());
  }

  /** Listens at the given relays and at the relays of the options, and at no other relay. */
  void setRelays(List<RelayAddress> added) {
    Set<Multiaddr> circuits = new LinkedHashSet<>(configuredRelays);
    Map<PeerId, String> tokens = new HashMap<>();
    for (RelayAddress relay : added) {
      circuitAt(relay).ifPresent(circuits::add);
      relay.token().ifPresent(token -> tokens.put(relay.peer(), token));
    }
    relayAddresses = List.copyOf(circuits);
    relays.listen(circuits.stream().flatMap(a -> a.relay().stream()).toList(), tokens);
  }

  /** Returns the listen address at a relay, or empty if this host cannot use the relay. */
  private Optional<Multiaddr> circuitAt(RelayAddress relay) {
    try {
      return Optional.of(Multiaddr.parse(relay.address() + "/p2p-circuit"))
          .filter(
              circuit ->
                  sockets.listensAtRelays() && circuit.relay().filter(this::canDial).isPresent());
    } catch (WireFault _) {
      return Optional.empty();
    }
  }

  /** Reports a network change, so that retry delays from the previous network are cancelled. */
  void networkChanged() {
    runningDials.clear();
    relays.networkChanged();
    listener.networkChanged();
  }

  /** Returns the links to all authenticated peers. */
  List<Link> authenticatedLinks() {
    return table.all();
  }

  /** Dials a peer through the relays on which this node listens, without waiting for the result. */
  void dialAtRelays(PeerId peer) {
    Stages.ignore(
        relays.dialThroughOwnRelays(peer, new TransportException("no relay can reach " + peer)));
  }

  /** Handles a new reservation, through which peers can now dial this node at a relay. */
  @Override
  public void onReserved() {
    networkMonitor.redialPeers();
    listener.onReserved();
  }

  /** Returns whether this node dialled the peer to use it as a relay, possibly only for that. */
  boolean isRelay(PeerId peer) {
    return relays.isRelay(peer);
  }

  @Override
  public List<PeerId> connectedRelays() {
    return identified.entrySet().stream()
        .filter(peer -> peer.getValue().protocols().contains(RelayMessage.HOP))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether peers can currently dial this node through a relay. */
  public boolean isReserved() {
    return relays.isReserved();
  }

  /** Returns the addresses that peers can dial, with the actual ports and without the peer id. */
  public List<Multiaddr> listening() {
    List<Multiaddr> localAddresses = localListenAddresses();
    return announced.isEmpty() || localAddresses.isEmpty()
        ? localAddresses
        : Stream.concat(announced.stream(), relayAddresses.stream()).toList();
  }

  /** Returns the addresses for the local network, which ignore the announced addresses. */
  public List<Multiaddr> localListenAddresses() {
    List<Multiaddr> all = new ArrayList<>(sockets.listening());
    all.addAll(relayAddresses);
    all.addAll(publicAddresses.confirmed());
    return all;
  }

  private static Multiaddr parse(String text) {
    try {
      return Multiaddr.parse(text);
    } catch (WireFault e) {
      throw new TransportException("cannot use the address " + text + ": " + e.text());
    }
  }

  // ---- new connections

  private Link link(Carrier carrier, boolean dialer, Optional<PeerId> expected) {
    Link link = new Link(this, carrier, dialer, expected);
    links.add(link);
    return link;
  }

  @Override
  public Link dialled(Carrier carrier, Optional<PeerId> expected, CompletableFuture<Link> dialled) {
    Link link = link(carrier, true, expected);
    dials.put(link, dialled);
    return link;
  }

  /** Creates the local end of an inbound link, which may be direct or relayed. */
  @Override
  public Link accepted(Carrier carrier, Optional<PeerId> expected) {
    Link link = link(carrier, false, expected);
    pending.add(link).ifPresent(this::evictPendingLink);
    return link;
  }

  private void evictPendingLink(Link oldest) {
    WireFault reason = limits.beingSetUp().reject();
    oldest.execute(() -> oldest.onCarrierClosed(reason));
  }

  /** Logs a problem that the operator may want to know about. */
  @Override
  public void logProblem(String line) {
    faultLog.say(line);
  }

  /**
   * Dials a peer. The result completes with the link to the peer, on the link's event loop and
   * after the link has been reported. If both sides dialled at the same time and the other link
   * survives, the result is the other link. A peer that cannot be reached at its address is dialled
   * through the relays on which this node listens.
   */
  public CompletableFuture<Link> dial(Multiaddr address, Optional<PeerId> expected) {
    Optional<CircuitAddress> circuit = CircuitAddress.of(address);
    if (expected.isEmpty()) {
      return connect(address, expected);
    }
    return circuit.isPresent()
        ? relays.dial(circuit.get(), expected.get())
        : Futures.orElse(
            connect(address, expected), e -> relays.dialThroughOwnRelays(expected.get(), e));
  }

  /**
   * Returns whether this host can dial addresses of this type. A link to a relay may exist already.
   */
  boolean canDial(Multiaddr address) {
    return CircuitAddress.of(address)
        .flatMap(CircuitAddress::relayAddress)
        .orElse(address)
        .tcpTarget()
        .map(sockets::canDial)
        .orElse(true);
  }

  /** Dials a direct address of the peer. */
  @Override
  @SuppressWarnings("ReferenceEquality") // Only one future owns the dial.
  public CompletableFuture<Link> connect(Multiaddr address, Optional<PeerId> expected) {
    Optional<TcpTarget> target = address.tcpTarget();
    if (!address.isDirect()) {
      return failed("TCP cannot dial this address");
    }
    if (closed) {
      return failed("the transport is closed");
    }
    if (!offlineGate.isOnline()) {
      return failed(OFFLINE);
    }
    if (target.isEmpty()) {
      return DnsAddrDial.connect(sockets, address, expected, this::connect);
    }
    CompletableFuture<Link> dialled = new CompletableFuture<>();
    if (expected.isPresent() && address.peerMultihash().isPresent()) {
      CompletableFuture<Link> running =
          runningDials.merge(address, dialled, (old, next) -> old.isDone() ? next : old);
      if (running != dialled) {
        return running;
      }
      Stages.onEnd(dialled, (_, _) -> runningDials.remove(address, dialled));
    }
    sockets.connect(
        target.get(),
        carrier -> dialled(carrier, expected, dialled),
        cause -> dialled.completeExceptionally(new TransportException(cause)));
    return dialled;
  }

  private static <T> CompletableFuture<T> failed(String reason) {
    return FutureBackports.failedFuture(new TransportException(reason));
  }

  // ---- Link.Host methods

  @Override
  public ProtocolStack createStack(Link link, boolean dialer, Optional<PeerId> expected) {
    byte[] secrets = new byte[SECRET_BYTES];
    entropy.fill(secrets);
    Upgrade upgrade =
        new Upgrade(
            dialer, identity, expected, secrets, true, options.limit(Limit.SET_UP_BYTES_MAX));
    var pings =
        PingSchedule.of(
            dialer,
            options.limit(Limit.SILENCE_MILLIS_MAX),
            () -> System.currentTimeMillis() - nowMillis());
    return new ProtocolStack(
        upgrade,
        (peer, noise, now) ->
            new Session(dialer, peer, noise, protocolsOf(link), options, link, pings, now),
        link,
        options.limit(Limit.SET_UP_MILLIS_MAX),
        nowMillis());
  }

  private Map<String, StreamProtocol> protocolsOf(Link link) {
    Map<String, StreamProtocol> all = new HashMap<>();
    protocols.stream()
        .flatMap(factory -> factory.apply(link).stream())
        .forEach(protocol -> all.put(protocol.id(), protocol));
    return all;
  }

  @Override
  public long nowMillis() {
    return ticker.nanos() / 1_000_000;
  }

  @Override
  public void secured(Link link) throws WireFault {
    pending.remove(link);
    if (!offlineGate.isOnline()) {
      throw new WireFault(WireFault.Kind.CLOSED, OFFLINE);
    }
    LinkTable.Admission<Link> admission =
        table.admit(link.remote(), link, link.isDialer(), link.isRelayed(), nowMillis());
    Optional<Link> other = admission.other();
    if (!admission.isAccepted()) {
      completeDial(link, other.orElseThrow(limits.authenticated()::reject));
      throw new WireFault(WireFault.Kind.CLOSED, "another connection to this peer stays");
    }
    other.ifPresent(old -> old.close("a newer connection to this peer stays"));
    requestIdentify(link);
    listener.onLinkOpened(link);
    completeDial(link, link);
  }

  private void completeDial(Link link, Link result) {
    CompletableFuture<Link> dialled = dials.remove(link);
    if (dialled != null) {
      dialled.complete(result);
    }
  }

  @Override
  public void streamFailed(Link link, String protocol, WireFault fault) {
    streamsFailed.incrementAndGet();
    faultLog.say("a stream of " + protocol + " with " + link.name() + " failed: " + fault);
  }

  @Override
  public void ended(Link link, WireFault fault) {
    if (!links.remove(link)) {
      return;
    }
    pending.remove(link);
    if (link.isSecured()) {
      table.remove(link.remote(), link);
      if (table.get(link.remote()).isEmpty()) {
        identified.remove(link.remote());
        publicAddresses.removePeer(link.remote());
      }
      listener.onLinkClosed(link, fault.text());
      relays.checkSoon();
    }
    boolean hasTimedOut =
        link.isSecured() && fault.kind() == WireFault.Kind.TIMEOUT; // This is normal for phones.
    if (fault.kind() != WireFault.Kind.CLOSED && !hasTimedOut) {
      faultLog.say("closed the connection with " + link.name() + ": " + fault);
    }
    CompletableFuture<Link> dialled = dials.remove(link);
    if (dialled != null) {
      dialled.completeExceptionally(new TransportException(link.name() + ": " + fault.text()));
    }
  }

  @Override
  public void onInternalError(Link link, Throwable cause) {
    LOG.error("the connection with {} is closed because of an internal error", link.name(), cause);
  }

  // ---- identify

  private void requestIdentify(Link link) {
    link.open(
        List.of(Identify.ID),
        true,
        stream ->
            new IdentifyStreams.Receiver(
                stream,
                identify -> {
                  identified.put(link.remote(), identify);
                  identifyListener.accept(link, identify);
                  upgrader.tryUpgrade(link, identify);
                  publicAddresses.onIdentified(link, identify, sockets.listening());
                }));
  }

  private void onPush(Link link, Identify push) {
    identified.computeIfPresent(link.remote(), (_, known) -> known.withPush(push));
    identifyListener.accept(link, push);
  }

  /** Adds an identify callback, which runs on the link's event loop. Call before starting. */
  void addIdentifyListener(BiConsumer<Link, Identify> newListener) {
    identifyListener = identifyListener.andThen(newListener);
  }

  /** Returns the identify information of a peer, as long as the peer is connected. */
  public Optional<Identify> identified(PeerId peer) {
    return Optional.ofNullable(identified.get(peer));
  }

  private Identify buildIdentify(Link requester) {
    return new Identify(
        Optional.of((Value.ByteString) Value.of(PeerIds.encodeKey(identity.publicKey()))),
        listening(),
        List.copyOf(protocolsOf(requester).keySet()),
        requester.isRelayed()
            ? Optional.empty()
            : Optional.of(Multiaddr.ofTcp(requester.socketAddress())),
        Optional.of("ipfs/0.1.0"),
        Optional.of(options.agentVersion()));
  }

  // ---- queries and lifecycle

  @Override
  public Optional<Link> link(PeerId peer) {
    return table.get(peer);
  }

  /** Removes a link that is about to close from the connection table. */
  void removeFromTable(Link link) {
    table.remove(link.remote(), link);
  }

  /** Returns the number of inbound connections whose peer is not yet authenticated. */
  public int connectionsBeingSetUp() {
    return pending.size();
  }

  /** Returns the number of open connections of any kind. */
  public int connections() {
    return links.size();
  }

  /** Closes all links and postpones the periodic tasks, or resumes those tasks. */
  void setOnline(boolean isOnline) {
    offlineGate.setOnline(isOnline).forEach(task -> schedulePeriodic(0, task));
    if (isOnline) {
      relays.networkChanged();
    } else {
      runningDials.clear();
      links.forEach(link -> link.close(OFFLINE));
    }
  }

  @Override
  public void schedulePeriodic(long millis, Runnable task) {
    schedule(millis, () -> offlineGate.runWhenOnline(task));
  }

  /** Runs a task after a delay. */
  public void schedule(long millis, Runnable task) {
    sockets.schedule(millis, task);
  }

  @Override
  public void close() {
    closed = true;
    sockets.stopListening();
    links.forEach(link -> link.close("we shut down"));
    sockets.close();
  }
}
