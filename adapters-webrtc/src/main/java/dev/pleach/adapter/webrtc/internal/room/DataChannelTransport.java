package dev.pleach.adapter.webrtc.internal.room;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.WebRtcOptions.Limit;
import dev.pleach.adapter.webrtc.internal.address.RoomAddress;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnectionProvider;
import dev.pleach.adapter.webrtc.internal.eventloop.PeerExecutors;
import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.adapter.webrtc.internal.signal.IceServerRegistry;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import dev.pleach.adapter.webrtc.internal.signal.SdpValidator;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.SignallingClient;
import dev.pleach.adapter.webrtc.internal.signal.SignaturePayload;
import dev.pleach.adapter.webrtc.internal.signal.WebSocketFactory;
import dev.pleach.adapter.webrtc.internal.signal.WebSocketSignallingClient;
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
import dev.pleach.port.support.Lane;
import dev.pleach.port.support.internal.FaultLog;
import dev.pleach.port.support.internal.Stages;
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
public final class DataChannelTransport
    implements Transport, RoomTracker.Listener, PeerNegotiation.Host {
  private static final int CONNECTION_CHARS_MAX = 64;
  private static final int ID_BYTES = 16;

  private final SigningKey identity;
  private final PeerId self;
  private final WebRtcOptions options;
  private final Entropy entropy;
  private final TransportLoop loop;
  private final FaultLog faults;
  private final PeerExecutors peerExecutors;
  private final IceServerRegistry ice;
  private final RoomTracker rooms;
  private final PendingDials dials;
  private final List<SignallingClient> servers;
  private final PeerConnectionProvider peers;
  private final RoomDiscovery discovery;
  private final AtomicReference<@Nullable TransportListener> listener = new AtomicReference<>();

  private final Map<String, PeerNegotiation> sessions = new HashMap<>();
  private final Map<PeerId, PeerNegotiation> attempts = new HashMap<>();
  private final Map<PeerId, PeerNegotiation> open = new HashMap<>();
  private final ClosedConnectionIds closedIds = new ClosedConnectionIds();
  private final OfferRateLimiter offers;
  private final OfferRateLimiter outgoingOffers;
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
   * @param ticker measures the age of credentials and the rates of messages
   * @param faultSink receives one line for each protocol violation by an untrusted peer
   */
  public static DataChannelTransport create(
      SigningKey identity,
      WebRtcOptions options,
      TransportLoop loop,
      PeerConnectionProvider peers,
      WebSocketFactory sockets,
      Entropy entropy,
      Ticker ticker,
      Consumer<String> faultSink) {
    List<SignallingClient> servers =
        options.servers().stream()
            .<SignallingClient>map(
                uri -> new WebSocketSignallingClient(uri, options, loop, sockets, entropy, ticker))
            .toList();
    return new DataChannelTransport(
        identity, options, loop, peers, servers, entropy, ticker, faultSink);
  }

  public DataChannelTransport(
      SigningKey identity,
      WebRtcOptions options,
      TransportLoop loop,
      PeerConnectionProvider peers,
      List<SignallingClient> servers,
      Entropy entropy,
      Ticker ticker,
      Consumer<String> faultSink) {
    this.identity = identity;
    this.self = new PeerId(identity.publicKey());
    this.options = options;
    offers = new OfferRateLimiter(options, ticker);
    outgoingOffers = new OfferRateLimiter(options, ticker);
    this.servers = List.copyOf(servers);
    this.peers = peers;
    this.entropy = entropy;
    this.faults = new FaultLog(ticker, faultSink);
    this.loop = loop;
    this.peerExecutors = new PeerExecutors(loop, this::fault);
    this.ice = new IceServerRegistry(options, ticker);
    this.rooms = new RoomTracker(identity, options, this);
    this.dials = new PendingDials(rooms);
    this.discovery = new RoomDiscovery(rooms, loop, options.limit(Limit.SIGNAL_SET_UP_MILLIS_MAX));
  }

  // ---- the Transport port

  @Override
  public PeerId self() {
    return self;
  }

  @Override
  public void start(TransportListener callbacks) {
    peers.start();
    if (!listener.compareAndSet(null, callbacks)) {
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
    return Optional.of(discovery);
  }

  @Override
  public CompletionStage<PeerId> dial(PeerAddress address) {
    CompletableFuture<PeerId> result = new CompletableFuture<>();
    CompletableFuture<PeerId> named = new CompletableFuture<>();
    Stages.onEnd(
        result,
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
  public void setOnline(boolean isOnline) {
    if (isOnline) {
      loop.execute(() -> servers.forEach(SignallingClient::redialNow));
    }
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
    discovery.close();
    List.copyOf(attempts.values()).forEach(session -> session.fail("the transport is closing"));
    dials.failAll("the transport is closing");
    List.copyOf(open.values()).forEach(each -> each.connection().close("the transport is closing"));
    rooms.close();
    finishCloseIfIdle();
  }

  private void finishCloseIfIdle() {
    if (isClosing && sessions.isEmpty() && !ended.isDone()) {
      peers.close();
      ended.complete(null);
    }
  }

  /** Returns true if no peer connection remains. Call this method only after {@link #close}. */
  public boolean isFreed() {
    return sessions.isEmpty();
  }

  /** Acts as if the peer connection had reported the loss of its network path. */
  public void pathLost(PeerId peer) {
    loop.execute(() -> Optional.ofNullable(open.get(peer)).ifPresent(PeerNegotiation::pathLost));
  }

  // ---- dialling, on the event loop

  private void dial(String room, PeerId peer, CompletableFuture<PeerId> result) {
    PeerNegotiation existing = open.get(peer);
    if (isClosing) {
      result.completeExceptionally(new TransportException("the transport is not running"));
    } else if (peer.equals(self)) {
      result.completeExceptionally(new TransportException("it is our own address"));
    } else if (existing != null && !existing.connection().isEnded()) {
      completeAfterReport(peer, result);
    } else if (!options.isPeerValid().test(peer)) {
      result.completeExceptionally(new TransportException("this node does not accept the peer"));
    } else {
      PendingDials.PeerDials pending = dials.forPeer(peer);
      pending.add(result);
      if (!attempts.containsKey(peer)) {
        findOrWait(room, peer, pending);
      }
    }
  }

  /**
   * Completes the dial after the connection has been reported, by using the same serial executor.
   */
  private void completeAfterReport(PeerId peer, CompletableFuture<PeerId> result) {
    peerExecutors.find(peer).ifPresent(executor -> executor.run(() -> result.complete(peer)));
  }

  private void findOrWait(String room, PeerId peer, PendingDials.PeerDials pending) {
    Optional<RoomTracker.Presence> presence = rooms.find(peer, room, pending.tried());
    if (presence.isPresent()) {
      offerTo(presence.get(), peer);
      return;
    }
    if (!pending.enter(room)) {
      dials.fail(peer, "we are in too many rooms");
      return;
    }
    loop.after(
        options.limit(Limit.FIND_MILLIS_MAX),
        () -> {
          if (dials.isCurrent(peer, pending) && !attempts.containsKey(peer)) {
            dials.fail(
                peer, rooms.isReachable(room) ? "the peer is not in the room" : rooms.reason(room));
          }
        });
  }

  private void offerTo(RoomTracker.Presence presence, PeerId peer) {
    if (attempts.size() >= options.limit(Limit.ATTEMPTS_MAX)) {
      dials.fail(peer, "too many attempts to connect are in progress");
      return;
    }
    try {
      outgoingOffers.count(presence);
    } catch (
        ProtocolViolationException
            _) { // A peer that repeatedly joins and leaves triggers an offer each time.
      dials.fail(peer, "too many attempts to connect in a minute");
      return;
    }
    Optional<PeerNegotiation> created = createSession(presence, peer, newId(), true);
    if (created.isPresent()) {
      created.get().offer(false);
      loop.after(options.limit(Limit.ANSWER_MILLIS_MAX), () -> retryIfUnanswered(created.get()));
    }
  }

  /**
   * Repeats an unanswered offer if another signalling route exists, because the offer or the answer
   * may have been lost.
   */
  private void retryIfUnanswered(PeerNegotiation attempt) {
    PeerId peer = attempt.remote();
    if (attempts.get(peer) != attempt || !attempt.isUnanswered() || !dials.isAwaited(peer)) {
      return;
    }
    PendingDials.PeerDials pending = dials.forPeer(peer);
    String room = attempt.presence().room();
    if (pending.tried(attempt.presence()) && rooms.find(peer, room, pending.tried()).isPresent()) {
      retry(attempt, "the offer was not answered");
    }
  }

  /** Abandons an attempt. Pending dials to the peer keep waiting for another attempt. */
  private void retry(PeerNegotiation attempt, String reason) {
    PeerId peer = attempt.remote();
    attempts.remove(peer);
    attempt.fail(reason);
    if (dials.isAwaited(peer)) {
      findOrWait(attempt.presence().room(), peer, dials.forPeer(peer));
    }
  }

  private Optional<PeerNegotiation> createSession(
      RoomTracker.Presence presence, PeerId peer, String id, boolean offers) {
    byte[] nonce = new byte[32];
    entropy.fill(nonce);
    try {
      PeerNegotiation session = new PeerNegotiation(this, presence, peer, id, offers, nonce);
      sessions.put(id, session);
      attempts.put(peer, session);
      return Optional.of(session);
    } catch (RuntimeException e) {
      peerExecutors.release(peer);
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
  public void appeared(RoomTracker.Presence presence, PeerId peer) {
    PeerNegotiation attempt = attempts.get(peer);
    if (attempt == null && dials.isAwaited(peer) && !open.containsKey(peer)) {
      offerTo(presence, peer);
    } else if (attempt != null && attempt.hasStaleOffer(presence)) {
      retry(attempt, "the peer came back to the room");
    }
    Optional.ofNullable(open.get(peer)).ifPresent(PeerNegotiation::onRouteAvailable);
    discovery.peerJoined(presence.room(), peer);
  }

  @Override
  public void vanished(RoomTracker.Presence presence, PeerId peer, boolean isLast) {
    if (isLast) {
      discovery.peerLeft(presence.room(), peer);
    }
    PeerNegotiation attempt = attempts.get(peer);
    if (attempt != null && attempt.isUnanswered() && attempt.presence().equals(presence)) {
      retry(attempt, "the peer left the room"); // The offer may not have been delivered.
    }
  }

  @Override
  public void reachable(String room, boolean isReachable, String reason) {
    discovery.reachable(room, isReachable, reason);
  }

  @Override
  public void iceServers(int server, List<IceServer> named) {
    ice.setAnnounced(server, named);
  }

  @Override
  public void signal(RoomTracker.Presence from, String connection, SignalJson data) {
    try {
      if (connection.isEmpty() || connection.length() > CONNECTION_CHARS_MAX) {
        throw new ProtocolViolationException("a message without a valid connection id");
      }
      switch (data.text("kind", 32)) {
        case PeerNegotiation.OFFER -> handleOffer(from, connection, data);
        case PeerNegotiation.ANSWER -> handleAnswer(from, connection, data);
        case PeerNegotiation.CANDIDATE -> {
          PeerNegotiation session = sessions.get(connection);
          if (session != null) { // A candidate for an older attempt is ignored.
            session.handleCandidate(data);
          }
        }
        default -> {} // Ignore message kinds of a later protocol version.
      }
    } catch (ProtocolViolationException fault) {
      fault("room " + from.room() + ", member " + from.member() + ": " + fault.reason());
    }
  }

  /**
   * Handles an incoming offer. The cheap checks come first, because verifying the signature costs
   * more than all other checks together.
   */
  private void handleOffer(RoomTracker.Presence from, String connection, SignalJson data)
      throws ProtocolViolationException {
    PeerId peer = RoomTracker.peer(data);
    String sdp = data.text("sdp", SdpValidator.CHARS_MAX);
    byte[] nonce = data.bytes("nonce", 32);
    if (peer.equals(self) || isClosing || closedIds.contains(connection)) {
      return;
    }
    if (!options.isPeerValid().test(peer)) {
      throw new ProtocolViolationException(
          "an offer in the name of " + peer + ", which this node does not accept");
    }
    PeerNegotiation known = sessions.get(connection);
    if (known != null && known.remote().equals(peer)) {
      if (known.mayRestart()) {
        verifySignature(PeerNegotiation.OFFER, from, connection, data, peer, new byte[0]);
        known.handleRestartOffer(nonce, sdp, known.round(data));
      }
      return;
    }
    PeerNegotiation attempt = attempts.get(peer);
    if (attempt != null && attempt.isOffering() && self.compareTo(peer) < 0) {
      return; // The local offer wins, and the peer will receive it.
    }
    if (known != null || attempts.size() >= options.limit(Limit.ATTEMPTS_MAX)) {
      throw new ProtocolViolationException("too many offers");
    }
    SdpValidator.fingerprint(sdp);
    offers.check(from);
    verifySignature(PeerNegotiation.OFFER, from, connection, data, peer, new byte[0]);
    offers.count(from);
    if (attempt != null) {
      attempts.remove(peer);
      attempt.fail("the other offer takes precedence");
    }
    Optional<PeerNegotiation> created = createSession(from, peer, connection, false);
    if (created.isPresent()) {
      created.get().handleOffer(nonce, sdp, created.get().round(data));
    }
  }

  private void handleAnswer(RoomTracker.Presence from, String connection, SignalJson data)
      throws ProtocolViolationException {
    PeerNegotiation session = sessions.get(connection);
    if (session == null) {
      return; // The answer belongs to an older attempt.
    }
    PeerId peer = RoomTracker.peer(data);
    if (!peer.equals(session.remote())) {
      throw new ProtocolViolationException(
          "an answer of " + peer + " to an offer for " + session.remote());
    }
    if (session.awaitsAnswerTo(session.round(data))) {
      verifySignature(PeerNegotiation.ANSWER, from, connection, data, peer, session.nonce());
      session.handleAnswer(data.bytes("nonce", 32), data.text("sdp", SdpValidator.CHARS_MAX));
    }
  }

  private static void verifySignature(
      String kind,
      RoomTracker.Presence from,
      String connection,
      SignalJson data,
      PeerId peer,
      byte[] offerNonce)
      throws ProtocolViolationException {
    SignaturePayload payload =
        SignaturePayload.description(
            kind,
            from.from(connection),
            data.bytes("nonce", 32),
            offerNonce,
            data.text("sdp", SdpValidator.CHARS_MAX));
    if (!payload.isSignedBy(peer.key(), data.bytes("sig", 64))) {
      throw new ProtocolViolationException("an " + kind + " that " + peer + " has not signed");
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
  public PeerConnection connect(boolean offers, PeerConnection.Listener callbacks) {
    return peers.connect(ice.servers(), options.relayOnly(), offers, callbacks);
  }

  @Override
  public void sendSignal(PeerNegotiation session, SignalJson data) {
    route(session).ifPresent(presence -> rooms.send(presence, session.id(), data));
  }

  @Override
  public boolean canSignal(PeerNegotiation session) {
    return route(session).isPresent();
  }

  /**
   * Returns the signalling route to the peer. This is the route on which the session began, or the
   * route on which the peer has appeared since.
   */
  private Optional<RoomTracker.Presence> route(PeerNegotiation session) {
    RoomTracker.Presence initial = session.presence();
    if (!session.isEstablished() && rooms.isPresent(initial)) {
      return Optional.of(initial);
    }
    return rooms.find(session.remote(), initial.room(), Set.of());
  }

  @Override
  public SignalJson describe(
      PeerNegotiation session, String kind, byte[] nonce, byte[] offerNonce, String sdp) {
    SignallingClient.Envelope envelope = route(session).orElse(session.presence()).to(session.id());
    SignalJson data = new SignalJson();
    data.put("kind", kind);
    data.put("peer", self.toString());
    data.put("nonce", nonce);
    data.put("sdp", sdp);
    SignaturePayload payload = SignaturePayload.description(kind, envelope, nonce, offerNonce, sdp);
    data.put("sig", payload.sign(identity));
    return data;
  }

  @Override
  public void onEstablished(PeerNegotiation session) {
    PeerId peer = session.remote();
    attempts.remove(peer, session);
    PeerNegotiation older = open.get(peer);
    if (older == null && open.size() >= options.limit(Limit.CONNECTIONS_MAX)) {
      String reason = "more than " + open.size() + " connections";
      fault("peer " + peer + ": " + reason);
      session.connection().finish(reason, false);
      dials.fail(peer, reason);
      return;
    }
    open.put(peer, session);
    if (older != null) {
      older.connection().close("a newer connection replaces it");
    }
    TransportListener callbacks = listener.get();
    if (callbacks == null) {
      throw new IllegalStateException("a connection was established before the transport started");
    }
    Optional<PendingDials.PeerDials> pending = dials.remove(peer);
    session.connection().report(callbacks, () -> pending.ifPresent(dial -> dial.complete(peer)));
    pending.ifPresent(PendingDials.PeerDials::leaveRooms);
  }

  @Override
  public void onEnded(PeerNegotiation session, String reason) {
    PeerId peer = session.remote();
    open.remove(peer, session);
    if (attempts.remove(peer, session)) {
      dials.fail(peer, reason);
    }
  }

  @Override
  public void onClosed(PeerNegotiation session) {
    sessions.remove(session.id(), session);
    closedIds.add(session.id());
    peerExecutors.release(session.remote());
    finishCloseIfIdle();
  }

  @Override
  public Lane acquireExecutor(PeerId peer) {
    return peerExecutors.acquire(peer);
  }

  @Override
  public void fault(String line) {
    faults.say(line);
  }
}
