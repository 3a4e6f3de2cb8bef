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
 * Both ends of a relayed connection: keeps reservations at relays, so that we can be dialled there,
 * and dials others by theirs. For many threads.
 */
public final class RelayClient {
  /** Between two looks at our reservations; so long a relay that was away may go unnoticed. */
  private static final int CHECK_MILLIS = 2_000;

  /** A relay that refuses is asked ever more rarely, down to this. */
  private static final int PAUSE_MILLIS_MAX = 30_000;

  /** A reservation is renewed after half its time, or after this if clocks differ much. */
  private static final long RENEWED_SECONDS_MAX = 1_800;

  /** What relayed links need around them. */
  public interface Host {
    /** The link to a peer, if there is one. */
    Optional<Link> link(PeerId peer);

    /** Connects to a relay. */
    CompletableFuture<Link> connect(Multiaddr relay, Optional<PeerId> id);

    /** Makes a link to a peer that a stream carries; the result is completed with it. */
    Link dialled(Carrier carrier, Optional<PeerId> target, CompletableFuture<Link> result);

    /** The same for the other end. */
    Link accepted(Carrier carrier, Optional<PeerId> dialler);

    /** We have a reservation that we had not a moment ago. */
    void reserved();

    void later(long millis, Runnable task);

    long nowMillis();

    /** Somebody may want to know why we cannot be reached. */
    void troubled(String line);
  }

  /** Where we want to be reached, and how it stands. Its fields are guarded by itself. */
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

  /** Relays that we have dialled for their service alone. */
  private final Set<PeerId> relays = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean checks = new AtomicBoolean();

  public RelayClient(Host host, LongSupplier unixSeconds) {
    this.host = host;
    this.unixSeconds = unixSeconds;
  }

  private static PeerId idOf(Multiaddr relay) {
    return relay.peerMultihash().flatMap(PeerIds::keyOf).map(PeerId::new).orElseThrow();
  }

  /** Whether we dialled the peer to use it as a relay. */
  public boolean isRelay(PeerId peer) {
    return relays.contains(peer);
  }

  // ---- to be reached

  /** Keeps a reservation at each of these relays from now on. */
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

  /** Relays that did not answer on the last network are asked again at once. */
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
      refused(place, "the connection is over");
    }
  }

  private void refused(Place place, String why) {
    synchronized (place) {
      place.asking = false;
      place.reserved = Optional.empty();
      place.askMillis = host.nowMillis() + place.pauseMillis;
      place.pauseMillis = Math.min(2 * place.pauseMillis, PAUSE_MILLIS_MAX);
      if (place.trouble.equals(why)) {
        return; // said once, not at each try
      }
      place.trouble = why;
    }
    host.troubled("not reachable by the relay " + place.relay + ": " + why);
  }

  /** Asks for a reservation. */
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
          isNone ? "it is not a relay; a node of Pleach is one if started with --relay" : why);
    }
  }

  /** Whether others can dial us at one relay at least. */
  public boolean isReserved() {
    return places.values().stream().anyMatch(RelayClient::isReserved);
  }

  private static boolean isReserved(Place place) {
    synchronized (place) {
      return place.reserved.isPresent();
    }
  }

  /**
   * What we answer to relays, if we want to be reached through any. Who says that a peer dials us
   * need not be believed: the peer proves itself.
   */
  public Optional<StreamProtocol> protocol(Link link, int streamsMax) {
    return places.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new StreamProtocol(
                RelayMessage.STOP, streamsMax, 0, stream -> new Reached(stream, link)));
  }

  /** A relay says that somebody dials us. */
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

  // ---- to reach others

  /** The link to a relay, dialled if there is none. */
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

  /** The link to the relay closed just before we asked for its service. */
  private CompletableFuture<Link> dialAnew(Multiaddr relay, PeerId target) {
    return link(relay)
        .thenCompose(link -> connect(link, target))
        .thenApply(
            dialled ->
                dialled.orElseThrow(
                    () -> new TransportException("the connection to the relay is over")));
  }

  /** Dials a peer at the relays where we are to be reached too, one after the other. */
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

  /** Empty if the link to the relay is over. */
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

  /** Asks a relay for a connection to a peer. */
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
          new TransportException("by the relay " + relay.name() + ": " + why));
    }
  }
}
