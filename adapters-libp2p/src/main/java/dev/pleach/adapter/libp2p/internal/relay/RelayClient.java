package dev.pleach.adapter.libp2p.internal.relay;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Futures;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.adapter.libp2p.internal.stream.OneMessage;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.adapter.libp2p.internal.stream.WireStream;
import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Implements the client side of circuit relay v2. Maintains reservations at relays so that this
 * node can be dialled through them, and dials other peers through their relays. Thread-safe.
 */
public final class RelayClient {
  /**
   * The interval between two checks of the reservations. An outage of a relay may go unnoticed for
   * this long.
   */
  private static final int CHECK_MILLIS = 2_000;

  /** The maximum backoff between requests to a relay that refuses a reservation. */
  private static final int PAUSE_MILLIS_MAX = 30_000;

  /**
   * The maximum time until a reservation is renewed. A reservation is normally renewed after half
   * of its lifetime; this value also applies if the clocks differ greatly.
   */
  private static final long RENEWED_SECONDS_MAX = 1_800;

  /** The services that the relay client needs from its host. */
  public interface Host {
    /** Returns the link to a peer, if there is one. */
    Optional<Link> link(PeerId peer);

    /** Connects to a relay. */
    CompletableFuture<Link> connect(Multiaddr relay, Optional<PeerId> id);

    /** Creates an outbound link on a relayed stream. The result is completed with the link. */
    Link dialled(Carrier carrier, Optional<PeerId> target, CompletableFuture<Link> result);

    /** Creates an inbound link on a relayed stream. */
    Link accepted(Carrier carrier, Optional<PeerId> dialler);

    /** Reports that this node has obtained a new reservation. */
    void reserved();

    void later(long millis, Runnable task);

    long nowMillis();

    /** Logs the reason why this node cannot be reached. */
    void troubled(String line);
  }

  /**
   * The state of the reservation at one relay. The fields are guarded by the instance's monitor.
   */
  private static final class Place {
    final Multiaddr relay;
    final PeerId id;
    Optional<Link> reserved = Optional.empty();
    long renewMillis;
    long pauseMillis = CHECK_MILLIS;
    long askMillis = Long.MIN_VALUE;
    boolean asking;
    String trouble = "";

    Place(Multiaddr relay) {
      this.relay = relay;
      this.id = idOf(relay);
    }
  }

  private final Host host;
  private final LongSupplier unixSeconds;
  private final Map<PeerId, Place> places = new ConcurrentHashMap<>();

  /** The relays that this node has dialled only for relaying. */
  private final Set<PeerId> relays = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean checks = new AtomicBoolean();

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

  /** Starts to maintain a reservation at each of the given relays. */
  public void listen(List<Multiaddr> at) {
    at.forEach(relay -> places.put(idOf(relay), new Place(relay)));
    if (!places.isEmpty()) {
      beginChecks();
    }
  }

  private void beginChecks() {
    if (checks.compareAndSet(false, true)) {
      check();
    }
  }

  /** Immediately retries the relays that did not respond on the previous network. */
  public void networkChanged() {
    for (Place place : places.values()) {
      synchronized (place) {
        place.askMillis = Long.MIN_VALUE;
        place.pauseMillis = CHECK_MILLIS;
      }
      check(place);
    }
  }

  private void check() {
    places.values().forEach(this::check);
    relays.stream()
        .filter(id -> !places.containsKey(id))
        .flatMap(id -> host.link(id).stream())
        .filter(Link::isDialer)
        .forEach(link -> link.closeIfUnused("nothing goes through this relay any more"));
    host.later(CHECK_MILLIS, this::check);
  }

  private void check(Place place) {
    synchronized (place) {
      boolean isGood =
          place.reserved.isPresent()
              && place.reserved.equals(host.link(place.id))
              && host.nowMillis() < place.renewMillis;
      if (isGood || place.asking || host.nowMillis() < place.askMillis) {
        return;
      }
      place.asking = true;
    }
    var unused =
        link(place.relay)
            .whenComplete(
                (link, e) -> {
                  if (link == null) {
                    refused(place, String.valueOf(e.getMessage()));
                  } else {
                    link.execute(() -> reserve(place, link));
                  }
                });
  }

  private void reserve(Place place, Link link) {
    if (!link.open(
        List.of(RelayMessage.HOP), false, stream -> new Reserving(stream, place, link))) {
      refused(place, "the connection is closed");
    }
  }

  private void refused(Place place, String why) {
    synchronized (place) {
      place.asking = false;
      place.reserved = Optional.empty();
      place.askMillis = host.nowMillis() + place.pauseMillis;
      place.pauseMillis = Math.min(2 * place.pauseMillis, PAUSE_MILLIS_MAX);
      if (place.trouble.equals(why)) {
        return; // Log the reason once, not at each attempt.
      }
      place.trouble = why;
    }
    host.troubled("not reachable through the relay " + place.relay + ": " + why);
  }

  /** Requests a reservation. */
  private final class Reserving extends OneMessage {
    private final Place place;
    private final Link link;

    Reserving(WireStream stream, Place place, Link link) {
      super(stream, "relay message");
      this.place = place;
      this.link = link;
    }

    @Override
    public void opened() {
      say(RelayMessage.reserve());
    }

    @Override
    protected void take(byte[] bytes) throws WireFault {
      RelayMessage answer = RelayMessage.decodeHop(bytes);
      stream.closeWrite();
      if (answer.type() != RelayMessage.HOP_STATUS || answer.status() != RelayMessage.OK) {
        refused(place, answer.why());
        return;
      }
      long half = (answer.expires() - unixSeconds.getAsLong()) / 2;
      long seconds = half < 1 ? RENEWED_SECONDS_MAX : Math.min(half, RENEWED_SECONDS_MAX);
      boolean isNew;
      synchronized (place) {
        place.asking = false;
        place.trouble = "";
        place.pauseMillis = CHECK_MILLIS;
        isNew = !place.reserved.equals(Optional.of(link));
        place.reserved = Optional.of(link);
        place.renewMillis = host.nowMillis() + seconds * 1_000;
      }
      if (isNew) {
        host.reserved();
      }
    }

    @Override
    protected void failed(String why) {
      boolean isNone = why.contains(RelayMessage.HOP);
      refused(
          place,
          isNone
              ? "the peer is not a relay; start a Pleach node with --relay to make it one"
              : why);
    }
  }

  /** Returns whether peers can dial this node through at least one relay. */
  public boolean isReserved() {
    return places.values().stream().anyMatch(RelayClient::isReserved);
  }

  private static boolean isReserved(Place place) {
    synchronized (place) {
      return place.reserved.isPresent();
    }
  }

  /**
   * Returns the inbound stop protocol if this node listens on any relay. The relay's claim about
   * the dialling peer need not be trusted, because the peer authenticates itself.
   */
  public Optional<StreamProtocol> protocol(Link link, int streamsMax) {
    return places.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new StreamProtocol(
                RelayMessage.STOP, streamsMax, 0, stream -> new Reached(stream, link)));
  }

  /** Handles a relay's notice that a peer is dialling this node. */
  private final class Reached extends OneMessage {
    private final Link link;

    Reached(WireStream stream, Link link) {
      super(stream, "relay message");
      this.link = link;
    }

    @Override
    protected void take(byte[] bytes) throws WireFault {
      RelayMessage message = RelayMessage.decodeStop(bytes);
      if (message.type() != RelayMessage.STOP_CONNECT || message.peer().isEmpty()) {
        say(RelayMessage.stopStatus(RelayMessage.MALFORMED_MESSAGE));
        stream.closeWrite();
        return;
      }
      say(RelayMessage.stopStatus(RelayMessage.OK));
      handOver(new StreamCarrier(stream, link, carrier -> host.accepted(carrier, message.peer())));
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
    beginChecks();
    return host.connect(relay, Optional.of(id));
  }

  /** Dials a peer that has a reservation at a relay. */
  public CompletableFuture<Link> dial(Multiaddr relay, PeerId target) {
    return link(relay)
        .thenCompose(link -> connect(link, target))
        .thenCompose(
            dialled ->
                dialled.isPresent()
                    ? CompletableFuture.completedFuture(dialled.get())
                    : dialAnew(relay, target));
  }

  /** Dials again after the link to the relay closed just before the request. */
  private CompletableFuture<Link> dialAnew(Multiaddr relay, PeerId target) {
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
  public CompletableFuture<Link> dialAnywhere(PeerId target, Throwable direct) {
    CompletableFuture<Link> result = CompletableFuture.failedFuture(direct);
    for (Place place : places.values()) {
      if (isReserved(place) && !place.id.equals(target)) {
        result =
            Futures.orElse(
                result,
                before ->
                    Futures.orElse(
                        dial(place.relay, target), e -> CompletableFuture.failedFuture(direct)));
      }
    }
    return result;
  }

  /** Requests a relayed connection. The result is empty if the link to the relay is closed. */
  private CompletableFuture<Optional<Link>> connect(Link relay, PeerId target) {
    CompletableFuture<Link> dialled = new CompletableFuture<>();
    CompletableFuture<Boolean> asked = new CompletableFuture<>();
    boolean isAlive =
        relay.execute(
            () ->
                asked.complete(
                    relay.open(
                        List.of(RelayMessage.HOP),
                        false,
                        stream -> new Connecting(stream, relay, target, dialled))));
    if (!isAlive) {
      asked.complete(false);
    }
    return asked.thenCompose(
        isOpen ->
            isOpen
                ? dialled.thenApply(Optional::of)
                : CompletableFuture.completedFuture(Optional.empty()));
  }

  /** Requests a connection to a peer from a relay. */
  private final class Connecting extends OneMessage {
    private final Link relay;
    private final PeerId target;
    private final CompletableFuture<Link> result;

    Connecting(WireStream stream, Link relay, PeerId target, CompletableFuture<Link> result) {
      super(stream, "relay message");
      this.relay = relay;
      this.target = target;
      this.result = result;
    }

    @Override
    public void opened() {
      say(RelayMessage.hopConnect(target));
    }

    @Override
    protected void take(byte[] bytes) throws WireFault {
      RelayMessage answer = RelayMessage.decodeHop(bytes);
      if (answer.type() == RelayMessage.HOP_STATUS && answer.status() == RelayMessage.OK) {
        handOver(
            new StreamCarrier(
                stream, relay, carrier -> host.dialled(carrier, Optional.of(target), result)));
      } else {
        stream.closeWrite();
        failed(answer.why());
      }
    }

    @Override
    protected void failed(String why) {
      result.completeExceptionally(
          new TransportException("through the relay " + relay.name() + ": " + why));
    }
  }
}
