package dev.pleach.adapter.libp2p.internal.relay;

import dev.pleach.adapter.libp2p.internal.address.CircuitAddress;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Futures;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.MuxedStream;
import dev.pleach.adapter.libp2p.internal.stream.SingleMessageHandler;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.dag.internal.ExponentialBackoff;
import dev.pleach.dag.sync.internal.IdleTick;
import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import dev.pleach.port.support.internal.FutureBackports;
import dev.pleach.port.support.internal.Stages;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Implements the client side of circuit relay v2. Maintains reservations at relays so that this
 * node can be dialled through them, and dials other peers through their relays. Thread-safe.
 */
public final class RelayClient {
  /** The interval between two checks while a reservation is missing or about to be renewed. */
  private static final int CHECK_MILLIS = 2_000;

  /** The maximum backoff between requests to a relay that refuses a reservation. */
  private static final int BACKOFF_MILLIS_MAX = 30_000;

  /**
   * The maximum time until a reservation is renewed. A reservation is normally renewed after half
   * of its lifetime; this value also applies if the clocks differ greatly.
   */
  private static final long RENEWAL_SECONDS_MAX = 1_800;

  /** The maximum number of relays that one dial tries. */
  private static final int RELAYS_PER_DIAL_MAX = 8;

  /** The services that the relay client needs from its host. */
  public interface Host {
    /** Returns the link to a peer, if there is one. */
    Optional<Link> link(PeerId peer);

    /** Returns the connected peers that offer to relay. */
    List<PeerId> connectedRelays();

    /** Connects to a relay. */
    CompletableFuture<Link> connect(Multiaddr relay, Optional<PeerId> id);

    /** Creates an outbound link on a relayed stream. The result is completed with the link. */
    Link dialled(Carrier carrier, Optional<PeerId> target, CompletableFuture<Link> result);

    /** Creates an inbound link on a relayed stream. */
    Link accepted(Carrier carrier, Optional<PeerId> dialler);

    /** Reports that this node has obtained a new reservation. */
    void onReserved();

    /** Runs the next round of a periodic task after a delay, but not while the host is offline. */
    void schedulePeriodic(long millis, Runnable task);

    long nowMillis();

    /** Logs the reason why this node cannot be reached. */
    void logProblem(String line);
  }

  /**
   * The state of the reservation at one relay. The fields are guarded by the instance's monitor.
   */
  private static final class ReservationState {
    final Multiaddr relay;
    final PeerId id;
    final Optional<String> token;
    Optional<Link> reserved = Optional.empty();
    long renewMillis;
    long backoffMillis = CHECK_MILLIS;
    long nextRequestMillis = Long.MIN_VALUE;
    boolean isRequestPending;
    String lastFailure = "";

    ReservationState(Multiaddr relay, Optional<String> token) {
      this.token = token;
      this.relay = relay;
      this.id = idOf(relay);
    }
  }

  private final Host host;
  private final LongSupplier unixSeconds;
  private final Map<PeerId, ReservationState> reservations = new ConcurrentHashMap<>();

  /** The relays that this node has dialled only for relaying. */
  private final Set<PeerId> relays = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean areChecksStarted = new AtomicBoolean();
  private final AtomicBoolean isCheckScheduled = new AtomicBoolean();

  public RelayClient(Host host, LongSupplier unixSeconds) {
    this.host = host;
    this.unixSeconds = unixSeconds;
  }

  private static PeerId idOf(Multiaddr relay) {
    return relay.peerMultihash().flatMap(PeerIds::keyOf).map(PeerId::new).orElseThrow();
  }

  /** Returns whether this node dialled the peer to use it as a relay. */
  public boolean isRelay(PeerId peer) {
    return relays.contains(peer);
  }

  // ---- reservations and inbound connections

  /** Maintains a reservation at each of the given relays, and at no other relay. */
  public void listen(List<Multiaddr> relayAddresses, Map<PeerId, String> tokens) {
    Map<PeerId, Multiaddr> wanted = new HashMap<>();
    relayAddresses.forEach(relay -> wanted.putIfAbsent(idOf(relay), relay));
    for (PeerId id : List.copyOf(reservations.keySet())) {
      if (!wanted.containsKey(id)) {
        reservations.remove(id);
        checkSoon();
      }
    }
    wanted.forEach(
        (id, relay) -> {
          Optional<String> token = Optional.ofNullable(tokens.get(id));
          ReservationState old = reservations.get(id);
          if (old == null || !old.relay.equals(relay) || !old.token.equals(token)) {
            ReservationState state = new ReservationState(relay, token);
            reservations.put(id, state);
            startChecks();
            check(state);
          }
        });
  }

  private void startChecks() {
    if (areChecksStarted.compareAndSet(false, true)) {
      checkAtIdleTicks();
    }
    checkSoon();
  }

  private void checkAtIdleTicks() {
    check();
    host.schedulePeriodic(
        IdleTick.millisUntil(System.currentTimeMillis(), IdleTick.PING_MILLIS),
        this::checkAtIdleTicks);
  }

  /**
   * Checks the reservations and the links to relays soon, for example because a link has closed.
   */
  public void checkSoon() {
    if (areChecksStarted.get() && isCheckScheduled.compareAndSet(false, true)) {
      host.schedulePeriodic(
          CHECK_MILLIS,
          () -> {
            isCheckScheduled.set(false);
            check();
          });
    }
  }

  /** Immediately retries the relays that did not respond on the previous network. */
  public void networkChanged() {
    for (ReservationState state : reservations.values()) {
      synchronized (state) {
        state.nextRequestMillis = Long.MIN_VALUE;
        state.backoffMillis = CHECK_MILLIS;
      }
      check(state);
    }
  }

  private void check() {
    reservations.values().forEach(this::check);
    relays.stream()
        .filter(id -> !reservations.containsKey(id))
        .flatMap(id -> host.link(id).stream())
        .filter(Link::isDialer)
        .forEach(link -> link.closeIfUnused("nothing goes through this relay any more"));
  }

  private void check(ReservationState state) {
    synchronized (state) {
      boolean isValid =
          state.reserved.isPresent()
              && state.reserved.equals(host.link(state.id))
              && host.nowMillis() < state.renewMillis;
      if (!isValid || state.renewMillis - host.nowMillis() < IdleTick.PING_MILLIS) {
        checkSoon();
      }
      if (isValid || state.isRequestPending || host.nowMillis() < state.nextRequestMillis) {
        return;
      }
      state.isRequestPending = true;
    }
    Stages.onEnd(
        link(state.relay),
        (link, e) -> {
          if (link == null) {
            onReservationFailed(state, String.valueOf(e.getMessage()));
          } else {
            link.execute(() -> reserve(state, link));
          }
        });
  }

  private void reserve(ReservationState state, Link link) {
    if (!link.open(
        List.of(RelayMessage.HOP), false, stream -> new ReserveRequest(stream, state, link))) {
      onReservationFailed(state, "the connection is closed");
    }
  }

  private void onReservationFailed(ReservationState state, String reason) {
    synchronized (state) {
      state.isRequestPending = false;
      state.reserved = Optional.empty();
      state.nextRequestMillis = host.nowMillis() + state.backoffMillis;
      state.backoffMillis = ExponentialBackoff.next(state.backoffMillis, BACKOFF_MILLIS_MAX);
      if (state.lastFailure.equals(reason)) {
        return; // Log the reason once, not at each attempt.
      }
      state.lastFailure = reason;
    }
    host.logProblem("not reachable through the relay " + state.relay + ": " + reason);
  }

  /** Requests a reservation. */
  private final class ReserveRequest extends SingleMessageHandler {
    private final ReservationState state;
    private final Link link;

    ReserveRequest(MuxedStream stream, ReservationState state, Link link) {
      super(stream, "relay message");
      this.state = state;
      this.link = link;
    }

    @Override
    public void opened() {
      send(state.token.map(RelayMessage::reserveWithToken).orElseGet(RelayMessage::reserve));
    }

    @Override
    protected void onMessage(byte[] bytes) throws WireFault {
      RelayMessage response = RelayMessage.decodeHop(bytes);
      stream.closeWrite();
      if (response.type() != RelayMessage.HOP_STATUS || response.status() != RelayMessage.OK) {
        onReservationFailed(state, response.describeStatus());
        return;
      }
      long half = (response.expires() - unixSeconds.getAsLong()) / 2;
      long seconds = half < 1 ? RENEWAL_SECONDS_MAX : Math.min(half, RENEWAL_SECONDS_MAX);
      boolean isNew;
      synchronized (state) {
        state.isRequestPending = false;
        state.lastFailure = "";
        state.backoffMillis = CHECK_MILLIS;
        isNew = !state.reserved.equals(Optional.of(link));
        state.reserved = Optional.of(link);
        state.renewMillis = host.nowMillis() + seconds * 1_000;
      }
      if (isNew) {
        host.onReserved();
      }
    }

    @Override
    protected void failed(String reason) {
      boolean isNotARelay = reason.contains(RelayMessage.HOP);
      onReservationFailed(
          state,
          isNotARelay
              ? "the peer is not a relay; start a Pleach node with --relay to make it one"
              : reason);
    }
  }

  /** Returns whether peers can dial this node through at least one relay. */
  public boolean isReserved() {
    return reservations.values().stream().anyMatch(RelayClient::isReserved);
  }

  private static boolean isReserved(ReservationState state) {
    synchronized (state) {
      return state.reserved.isPresent();
    }
  }

  /**
   * Returns the inbound stop protocol. Every direct link has the protocol, because a connected peer
   * may become a relay of this node later. The relay's claim about the dialling peer need not be
   * trusted, because the peer authenticates itself.
   */
  public StreamProtocol protocol(Link link, int streamsMax) {
    return new StreamProtocol(
        RelayMessage.STOP, streamsMax, 0, stream -> new StopHandler(stream, link));
  }

  /** Handles a relay's notice that a peer is dialling this node. */
  private final class StopHandler extends SingleMessageHandler {
    private final Link link;

    StopHandler(MuxedStream stream, Link link) {
      super(stream, "relay message");
      this.link = link;
    }

    @Override
    protected void onMessage(byte[] bytes) throws WireFault {
      RelayMessage message = RelayMessage.decodeStop(bytes);
      if (message.type() != RelayMessage.STOP_CONNECT || message.peer().isEmpty()) {
        send(RelayMessage.stopStatus(RelayMessage.MALFORMED_MESSAGE));
        stream.closeWrite();
        return;
      }
      if (!reservations.containsKey(link.remote())) {
        send(RelayMessage.stopStatus(RelayMessage.PERMISSION_DENIED));
        stream.closeWrite();
        return;
      }
      send(RelayMessage.stopStatus(RelayMessage.OK));
      transferTo(
          new StreamCarrier(stream, link, carrier -> host.accepted(carrier, message.peer())));
    }
  }

  // ---- outbound connections

  /** Returns the link to a relay, and dials the relay if there is no link. */
  private CompletableFuture<Link> link(Multiaddr relay) {
    PeerId id = idOf(relay);
    Optional<Link> known = host.link(id);
    if (known.isPresent()) {
      return CompletableFuture.completedFuture(known.get());
    }
    relays.add(id);
    startChecks();
    return host.connect(relay, Optional.of(id));
  }

  /**
   * Dials a peer through the relay of an address. Without the address of a relay, tries the relays
   * at which this node listens and then the connected relays, one relay after the other.
   */
  public CompletableFuture<Link> dial(CircuitAddress circuit, PeerId target) {
    if (circuit.relayAddress().isPresent()) {
      return dial(circuit.relayAddress().get(), target);
    }
    List<PeerId> candidates =
        circuit
            .relayId()
            .map(Stream::of)
            .orElseGet(
                () ->
                    Stream.concat(reservations.keySet().stream(), host.connectedRelays().stream()))
            .filter(relay -> !relay.equals(target))
            .distinct()
            .sorted(Comparator.comparing(relay -> host.link(relay).isEmpty()))
            .limit(RELAYS_PER_DIAL_MAX)
            .toList();
    CompletableFuture<Link> result = FutureBackports.failedFuture(notConnectedTo("any relay"));
    for (PeerId relay : candidates) {
      result = Futures.orElse(result, _ -> dialThroughKnownRelay(relay, target));
    }
    return result;
  }

  private CompletableFuture<Link> dialThroughKnownRelay(PeerId relay, PeerId target) {
    ReservationState own = reservations.get(relay);
    if (own != null) {
      return dial(own.relay, target);
    }
    return host.link(relay)
        .map(link -> connect(link, target))
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
        .thenApply(link -> link.orElseThrow(() -> notConnectedTo("the relay " + relay)));
  }

  private static TransportException notConnectedTo(String relay) {
    return new TransportException(
        "this node is not connected to "
            + relay
            + "; put the full address of a relay before /p2p-circuit");
  }

  /** Dials a peer that has a reservation at a relay. */
  public CompletableFuture<Link> dial(Multiaddr relay, PeerId target) {
    return link(relay)
        .thenCompose(link -> connect(link, target))
        .thenCompose(
            dialled ->
                dialled.isPresent()
                    ? CompletableFuture.completedFuture(dialled.get())
                    : redial(relay, target));
  }

  /** Dials again after the link to the relay closed just before the request. */
  private CompletableFuture<Link> redial(Multiaddr relay, PeerId target) {
    return link(relay)
        .thenCompose(link -> connect(link, target))
        .thenApply(
            dialled ->
                dialled.orElseThrow(
                    () -> new TransportException("the connection to the relay is closed")));
  }

  /**
   * Dials a peer through each relay at which this node has a reservation, one relay after the
   * other.
   */
  public CompletableFuture<Link> dialThroughOwnRelays(PeerId target, Throwable direct) {
    CompletableFuture<Link> result = FutureBackports.failedFuture(direct);
    for (ReservationState state : reservations.values()) {
      if (isReserved(state) && !state.id.equals(target)) {
        result =
            Futures.orElse(
                result,
                _ ->
                    Futures.orElse(
                        dial(state.relay, target), _ -> FutureBackports.failedFuture(direct)));
      }
    }
    return result;
  }

  /** Requests a relayed connection. The result is empty if the link to the relay is closed. */
  private CompletableFuture<Optional<Link>> connect(Link relay, PeerId target) {
    CompletableFuture<Link> dialled = new CompletableFuture<>();
    CompletableFuture<Boolean> streamOpened = new CompletableFuture<>();
    boolean isAlive =
        relay.execute(
            () ->
                streamOpened.complete(
                    relay.open(
                        List.of(RelayMessage.HOP),
                        false,
                        stream -> new ConnectRequest(stream, relay, target, dialled))));
    if (!isAlive) {
      streamOpened.complete(false);
    }
    return streamOpened.thenCompose(
        isOpen ->
            isOpen
                ? dialled.thenApply(Optional::of)
                : CompletableFuture.completedFuture(Optional.empty()));
  }

  /** Requests a connection to a peer from a relay. */
  private final class ConnectRequest extends SingleMessageHandler {
    private final Link relay;
    private final PeerId target;
    private final CompletableFuture<Link> result;

    ConnectRequest(MuxedStream stream, Link relay, PeerId target, CompletableFuture<Link> result) {
      super(stream, "relay message");
      this.relay = relay;
      this.target = target;
      this.result = result;
    }

    @Override
    public void opened() {
      send(RelayMessage.hopConnect(target));
    }

    @Override
    protected void onMessage(byte[] bytes) throws WireFault {
      RelayMessage response = RelayMessage.decodeHop(bytes);
      if (response.type() == RelayMessage.HOP_STATUS && response.status() == RelayMessage.OK) {
        transferTo(
            new StreamCarrier(
                stream, relay, carrier -> host.dialled(carrier, Optional.of(target), result)));
      } else {
        stream.closeWrite();
        failed(response.describeStatus());
      }
    }

    @Override
    protected void failed(String reason) {
      result.completeExceptionally(
          new TransportException("through the relay " + relay.name() + ": " + reason));
    }
  }
}
