package dev.pleach.adapter.webrtc.internal.room;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.WebRtcOptions.Limit;
import dev.pleach.adapter.webrtc.internal.address.RoomAddress;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnectionProvider;
import dev.pleach.adapter.webrtc.internal.lane.PeerExecutors;
import dev.pleach.adapter.webrtc.internal.lane.TransportLoop;
import dev.pleach.adapter.webrtc.internal.signal.IceSettings;
import dev.pleach.adapter.webrtc.internal.signal.Sdp;
import dev.pleach.adapter.webrtc.internal.signal.SignalFault;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.Signals;
import dev.pleach.adapter.webrtc.internal.signal.Sockets;
import dev.pleach.adapter.webrtc.internal.signal.Statement;
import dev.pleach.adapter.webrtc.internal.signal.WebSocketSignals;
import dev.pleach.dag.Multibase;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import dev.pleach.port.support.FaultLog;
import dev.pleach.port.support.Lane;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements the {@link Transport} port over WebRTC data channels. Peers are found in signalling
 * rooms, and each pair of peers has at most one connection.
 *
 * <p>The peer that dials sends the offer. If both peers dial at the same time, the offer of the
 * peer with the smaller id wins. That peer ignores the other offer, and the other peer abandons its
 * own offer and answers.
 */
public final class DataChannelTransport implements Transport, Rooms.Listener, Meeting.Host {
  private static final int CONNECTION_CHARS_MAX = 64;
  private static final int ID_BYTES = 16;

  private final SigningKey identity;
  private final PeerId self;
  private final WebRtcOptions options;
  private final Entropy entropy;
  private final TransportLoop loop;
  private final FaultLog faults;
  private final PeerExecutors lanes;
  private final IceSettings ice;
  private final Rooms rooms;
  private final Dials dials;
  private final List<Signals> servers;
  private final PeerConnectionProvider peers;
  private final Gatherings gatherings;
  private final AtomicReference<@Nullable TransportListener> listener = new AtomicReference<>();

  private final Map<String, Meeting> meetings = new HashMap<>();
  private final Map<PeerId, Meeting> attempts = new HashMap<>();
  private final Map<PeerId, Meeting> open = new HashMap<>();
  private final SpentIds spent = new SpentIds();
  private final OfferCount offers;
  private final OfferCount ownOffers;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private boolean isClosing;

  /** True once the event loop may drop tasks. */
  private volatile boolean isClosed;

  /**
   * Creates a transport from the services of its platform, which is a JVM or a web page.
   *
   * @param identity the local peer key, whose public key is the local peer id
   * @param options the options; this method does not use their certificates and ports
   * @param loop the event loop, which is stopped when the transport closes
   * @param peers creates peer connections, and is closed when the transport closes
   * @param sockets opens WebSockets to the signalling servers in the options
   * @param entropy the source of ids and nonces; must be unpredictable
   * @param ticker measures the age of credentials
   * @param faultSink receives one line for each protocol violation by an untrusted peer
   */
  public static DataChannelTransport create(
      SigningKey identity,
      WebRtcOptions options,
      TransportLoop loop,
      PeerConnectionProvider peers,
      Sockets sockets,
      Entropy entropy,
      Ticker ticker,
      Consumer<String> faultSink) {
    List<Signals> servers =
        options.servers().stream()
            .<Signals>map(uri -> new WebSocketSignals(uri, options, loop, sockets, entropy))
            .toList();
    return new DataChannelTransport(
        identity, options, loop, peers, servers, entropy, ticker, faultSink);
  }

  public DataChannelTransport(
      SigningKey identity,
      WebRtcOptions options,
      TransportLoop loop,
      PeerConnectionProvider peers,
      List<Signals> servers,
      Entropy entropy,
      Ticker ticker,
      Consumer<String> faultSink) {
    this.identity = identity;
    this.self = new PeerId(identity.publicKey());
    this.options = options;
    offers = new OfferCount(options, ticker);
    ownOffers = new OfferCount(options, ticker);
    this.servers = List.copyOf(servers);
    this.peers = peers;
    this.entropy = entropy;
    this.faults = new FaultLog(ticker, faultSink);
    this.loop = loop;
    this.lanes = new PeerExecutors(loop, this::fault);
    this.ice = new IceSettings(options, ticker);
    this.rooms = new Rooms(identity, options, this);
    this.dials = new Dials(rooms);
    this.gatherings = new Gatherings(rooms, loop, options.limit(Limit.SIGNAL_SET_UP_MILLIS_MAX));
  }

  // ---- the Transport port

  @Override
  public PeerId self() {
    return self;
  }

  @Override
  public void start(TransportListener heard) {
    peers.start();
    if (!listener.compareAndSet(null, heard)) {
      throw new IllegalStateException("the transport of " + self + " is already started");
    }
    loop.execute(
        () -> {
          if (isClosing) {
            return;
          }
          rooms.start(servers);
          for (PeerAddress address : options.listen()) {
            RoomAddress.parse(address).ifPresent(room -> rooms.enter(room.room()));
          }
        });
  }

  @Override
  public List<PeerAddress> listenAddresses() {
    if (listener.get() == null) {
      return List.of();
    }
    return options.listen().stream()
        .flatMap(address -> RoomAddress.parse(address).stream())
        .map(room -> room.with(self).toPeerAddress())
        .toList();
  }

  @Override
  public boolean canDial(PeerAddress address) {
    return RoomAddress.parse(address).flatMap(RoomAddress::peer).isPresent();
  }

  @Override
  public Optional<PeerDiscovery> discovery() {
    return Optional.of(gatherings);
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    CompletableFuture<PeerId> result = new CompletableFuture<>();
    CompletableFuture<PeerId> named = new CompletableFuture<>();
    var unused =
        result.whenComplete(
            (peer, e) -> {
              if (peer != null) {
                named.complete(peer);
              } else {
                named.completeExceptionally(
                    new TransportException("cannot dial " + address + ": " + e.getMessage()));
              }
            });
    Optional<RoomAddress> target =
        RoomAddress.parse(address).filter(room -> room.peer().isPresent());
    if (target.isEmpty()) {
      result.completeExceptionally(
          new TransportException("it is not /pleach-room/<room>/p2p/<peer id>"));
    } else if (listener.get() == null) {
      result.completeExceptionally(new TransportException("the transport is not running"));
    } else {
      loop.execute(() -> dial(target.get().room(), target.get().peer().orElseThrow(), result));
      if (isClosed) { // The event loop may have dropped the task.
        result.completeExceptionally(new TransportException("the transport is not running"));
      }
    }
    return named;
  }

  @Override
  public void close() {
    isClosed = true;
    loop.execute(this::shutDown);
    loop.close(ended, 2 * options.limit(Limit.LINGER_MILLIS_MAX) + 5_000);
  }

  private void shutDown() {
    if (isClosing) {
      return;
    }
    isClosing = true;
    gatherings.close();
    List.copyOf(attempts.values()).forEach(meeting -> meeting.fail("the transport is closing"));
    dials.failAll("the transport is closing");
    List.copyOf(open.values()).forEach(each -> each.connection().close("the transport is closing"));
    rooms.close();
    doneIfEmpty();
  }

  private void doneIfEmpty() {
    if (isClosing && meetings.isEmpty() && !ended.isDone()) {
      peers.close();
      ended.complete(null);
    }
  }

  /** Returns true if no peer connection remains. Call this method only after {@link #close}. */
  public boolean isFreed() {
    return meetings.isEmpty();
  }

  /** Acts as if the peer connection had reported the loss of its network path. */
  public void pathLost(PeerId peer) {
    loop.execute(() -> Optional.ofNullable(open.get(peer)).ifPresent(Meeting::pathLost));
  }

  // ---- dialling, on the event loop

  private void dial(String room, PeerId peer, CompletableFuture<PeerId> result) {
    Meeting there = open.get(peer);
    if (isClosing) {
      result.completeExceptionally(new TransportException("the transport is not running"));
    } else if (peer.equals(self)) {
      result.completeExceptionally(new TransportException("it is our own address"));
    } else if (there != null && !there.connection().isEnded()) {
      reportedPeer(peer, result);
    } else if (!options.isPeerValid().test(peer)) {
      result.completeExceptionally(new TransportException("this node does not accept the peer"));
    } else {
      Dials.Waiting waiting = dials.of(peer);
      waiting.add(result);
      if (!attempts.containsKey(peer)) {
        findOrWait(room, peer, waiting);
      }
    }
  }

  /**
   * Completes the dial after the connection has been reported, by using the same serial executor.
   */
  private void reportedPeer(PeerId peer, CompletableFuture<PeerId> result) {
    lanes.find(peer).ifPresent(lane -> lane.run(() -> result.complete(peer)));
  }

  private void findOrWait(String room, PeerId peer, Dials.Waiting waiting) {
    Optional<Rooms.Presence> presence = rooms.find(peer, room, waiting.tried());
    if (presence.isPresent()) {
      offerTo(presence.get(), peer);
      return;
    }
    if (!waiting.enter(room)) {
      dials.fail(peer, "we are in too many rooms");
      return;
    }
    loop.after(
        options.limit(Limit.FIND_MILLIS_MAX),
        () -> {
          if (dials.isStill(peer, waiting) && !attempts.containsKey(peer)) {
            dials.fail(
                peer, rooms.isReachable(room) ? "the peer is not in the room" : rooms.reason(room));
          }
        });
  }

  private void offerTo(Rooms.Presence presence, PeerId peer) {
    if (attempts.size() >= options.limit(Limit.ATTEMPTS_MAX)) {
      dials.fail(peer, "too many attempts to connect are in progress");
      return;
    }
    try {
      ownOffers.count(presence);
    } catch (
        SignalFault
            tooMany) { // A peer that repeatedly joins and leaves triggers an offer each time.
      dials.fail(peer, "too many attempts to connect in a minute");
      return;
    }
    Optional<Meeting> begun = begin(presence, peer, newId(), true);
    if (begun.isPresent()) {
      begun.get().offer(false);
      loop.after(options.limit(Limit.ANSWER_MILLIS_MAX), () -> unanswered(begun.get()));
    }
  }

  /**
   * Repeats an unanswered offer if another signalling route exists, because the offer or the answer
   * may have been lost.
   */
  private void unanswered(Meeting attempt) {
    PeerId peer = attempt.remote();
    if (attempts.get(peer) != attempt || !attempt.isUnanswered() || !dials.isAwaited(peer)) {
      return;
    }
    Dials.Waiting waiting = dials.of(peer);
    String room = attempt.presence().room();
    if (waiting.tried(attempt.presence()) && rooms.find(peer, room, waiting.tried()).isPresent()) {
      again(attempt, "the offer was not answered");
    }
  }

  /** Abandons an attempt. Pending dials to the peer keep waiting for another attempt. */
  private void again(Meeting attempt, String reason) {
    PeerId peer = attempt.remote();
    attempts.remove(peer);
    attempt.fail(reason);
    if (dials.isAwaited(peer)) {
      findOrWait(attempt.presence().room(), peer, dials.of(peer));
    }
  }

  private Optional<Meeting> begin(Rooms.Presence presence, PeerId peer, String id, boolean offers) {
    byte[] nonce = new byte[32];
    entropy.fill(nonce);
    try {
      Meeting meeting = new Meeting(this, presence, peer, id, offers, nonce);
      meetings.put(id, meeting);
      attempts.put(peer, meeting);
      return Optional.of(meeting);
    } catch (RuntimeException e) {
      lanes.release(peer);
      dials.fail(peer, "no native connection could be created: " + e.getMessage());
      return Optional.empty();
    }
  }

  private String newId() {
    byte[] bytes = new byte[ID_BYTES];
    entropy.fill(bytes);
    return Multibase.base32(bytes);
  }

  // ---- rooms

  @Override
  public void appeared(Rooms.Presence presence, PeerId peer) {
    Meeting attempt = attempts.get(peer);
    if (attempt == null && dials.isAwaited(peer) && !open.containsKey(peer)) {
      offerTo(presence, peer);
    } else if (attempt != null && attempt.isGhost(presence)) {
      again(attempt, "the peer came back to the room");
    }
    Optional.ofNullable(open.get(peer)).ifPresent(Meeting::wayIsBack);
    gatherings.came(presence.room(), peer);
  }

  @Override
  public void vanished(Rooms.Presence presence, PeerId peer, boolean isLast) {
    if (isLast) {
      gatherings.left(presence.room(), peer);
    }
    Meeting attempt = attempts.get(peer);
    if (attempt != null && attempt.isUnanswered() && attempt.presence().equals(presence)) {
      again(attempt, "the peer left the room"); // The offer may not have been delivered.
    }
  }

  @Override
  public void reachable(String room, boolean isReachable, String reason) {
    gatherings.reachable(room, isReachable, reason);
  }

  @Override
  public void iceServers(int server, List<IceServer> named) {
    ice.told(server, named);
  }

  @Override
  public void signal(Rooms.Presence from, String connection, SignalJson data) {
    try {
      if (connection.isEmpty() || connection.length() > CONNECTION_CHARS_MAX) {
        throw new SignalFault("a message without a valid connection id");
      }
      switch (data.text("kind", 32)) {
        case Meeting.OFFER -> offered(from, connection, data);
        case Meeting.ANSWER -> answered(from, connection, data);
        case Meeting.CANDIDATE -> {
          Meeting meeting = meetings.get(connection);
          if (meeting != null) { // A candidate for an older attempt is ignored.
            meeting.takeCandidate(data);
          }
        }
        default -> {} // Ignore message kinds of a later protocol version.
      }
    } catch (SignalFault fault) {
      fault("room " + from.room() + ", member " + from.member() + ": " + fault.reason());
    }
  }

  /**
   * Handles an incoming offer. The cheap checks come first, because verifying the signature costs
   * more than all other checks together.
   */
  private void offered(Rooms.Presence from, String connection, SignalJson data) throws SignalFault {
    PeerId peer = Rooms.peer(data);
    String sdp = data.text("sdp", Sdp.CHARS_MAX);
    byte[] nonce = data.bytes("nonce", 32);
    if (peer.equals(self) || isClosing || spent.contains(connection)) {
      return;
    }
    if (!options.isPeerValid().test(peer)) {
      throw new SignalFault(
          "an offer in the name of " + peer + ", which this node does not accept");
    }
    Meeting known = meetings.get(connection);
    if (known != null && known.remote().equals(peer)) {
      if (known.mayRestart()) {
        check(Meeting.OFFER, from, connection, data, peer, new byte[0]);
        known.takeRestart(nonce, sdp, known.round(data));
      }
      return;
    }
    Meeting attempt = attempts.get(peer);
    if (attempt != null && attempt.isOffering() && self.compareTo(peer) < 0) {
      return; // The local offer wins, and the peer will receive it.
    }
    if (known != null || attempts.size() >= options.limit(Limit.ATTEMPTS_MAX)) {
      throw new SignalFault("too many offers");
    }
    Sdp.fingerprint(sdp);
    offers.check(from);
    check(Meeting.OFFER, from, connection, data, peer, new byte[0]);
    offers.count(from);
    if (attempt != null) {
      attempts.remove(peer);
      attempt.fail("the other offer takes precedence");
    }
    Optional<Meeting> begun = begin(from, peer, connection, false);
    if (begun.isPresent()) {
      begun.get().takeOffer(nonce, sdp, begun.get().round(data));
    }
  }

  private void answered(Rooms.Presence from, String connection, SignalJson data)
      throws SignalFault {
    Meeting meeting = meetings.get(connection);
    if (meeting == null) {
      return; // The answer belongs to an older attempt.
    }
    PeerId peer = Rooms.peer(data);
    if (!peer.equals(meeting.remote())) {
      throw new SignalFault("an answer of " + peer + " to an offer for " + meeting.remote());
    }
    if (meeting.awaits(meeting.round(data))) {
      check(Meeting.ANSWER, from, connection, data, peer, meeting.nonce());
      meeting.takeAnswer(data.bytes("nonce", 32), data.text("sdp", Sdp.CHARS_MAX));
    }
  }

  private static void check(
      String kind,
      Rooms.Presence from,
      String connection,
      SignalJson data,
      PeerId peer,
      byte[] answered)
      throws SignalFault {
    Statement said =
        Statement.description(
            kind,
            from.from(connection),
            data.bytes("nonce", 32),
            answered,
            data.text("sdp", Sdp.CHARS_MAX));
    if (!said.isSignedBy(peer.key(), data.bytes("sig", 64))) {
      throw new SignalFault("an " + kind + " that " + peer + " has not signed");
    }
  }

  // ---- peer sessions

  @Override
  public SigningKey identity() {
    return identity;
  }

  @Override
  public WebRtcOptions options() {
    return options;
  }

  @Override
  public TransportLoop loop() {
    return loop;
  }

  @Override
  public PeerConnection connect(boolean offers, PeerConnection.Listener heard) {
    return peers.connect(ice.servers(), options.relayOnly(), offers, heard);
  }

  @Override
  public void say(Meeting meeting, SignalJson data) {
    way(meeting).ifPresent(presence -> rooms.send(presence, meeting.id(), data));
  }

  @Override
  public boolean canSay(Meeting meeting) {
    return way(meeting).isPresent();
  }

  /**
   * Returns the signalling route to the peer. This is the route on which the session began, or the
   * route on which the peer has appeared since.
   */
  private Optional<Rooms.Presence> way(Meeting meeting) {
    Rooms.Presence began = meeting.presence();
    if (!meeting.isMet() && rooms.isThere(began)) {
      return Optional.of(began);
    }
    return rooms.find(meeting.remote(), began.room(), Set.of());
  }

  @Override
  public SignalJson describe(
      Meeting meeting, String kind, byte[] nonce, byte[] answered, String sdp) {
    Signals.Envelope envelope = way(meeting).orElse(meeting.presence()).to(meeting.id());
    SignalJson data = new SignalJson();
    data.put("kind", kind);
    data.put("peer", self.toString());
    data.put("nonce", nonce);
    data.put("sdp", sdp);
    Statement said = Statement.description(kind, envelope, nonce, answered, sdp);
    data.put("sig", said.sign(identity));
    return data;
  }

  @Override
  public void met(Meeting meeting) {
    PeerId peer = meeting.remote();
    attempts.remove(peer, meeting);
    Meeting older = open.get(peer);
    if (older == null && open.size() >= options.limit(Limit.CONNECTIONS_MAX)) {
      String reason = "more than " + open.size() + " connections";
      fault("peer " + peer + ": " + reason);
      meeting.connection().finish(reason, false);
      dials.fail(peer, reason);
      return;
    }
    open.put(peer, meeting);
    if (older != null) {
      older.connection().close("a newer connection replaces it");
    }
    TransportListener heard = listener.get();
    if (heard == null) {
      throw new IllegalStateException("a connection was established before the transport started");
    }
    Optional<Dials.Waiting> waiting = dials.end(peer);
    meeting.connection().report(heard, () -> waiting.ifPresent(all -> all.complete(peer)));
    waiting.ifPresent(Dials.Waiting::leaveRooms);
  }

  @Override
  public void over(Meeting meeting, String reason) {
    PeerId peer = meeting.remote();
    open.remove(peer, meeting);
    if (attempts.remove(peer, meeting)) {
      dials.fail(peer, reason);
    }
  }

  @Override
  public void gone(Meeting meeting) {
    meetings.remove(meeting.id(), meeting);
    spent.add(meeting.id());
    lanes.release(meeting.remote());
    doneIfEmpty();
  }

  @Override
  public Lane enterLane(PeerId peer) {
    return lanes.acquire(peer);
  }

  @Override
  public void fault(String line) {
    faults.say(line);
  }
}
