package dev.pleach.adapter.webrtc.internal.room;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.Limit;
import dev.pleach.adapter.webrtc.internal.channel.DataConnection;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import dev.pleach.adapter.webrtc.internal.signal.SdpValidator;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.SignaturePayload;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import dev.pleach.port.support.Lane;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Negotiates and authenticates one connection to a peer, and then manages that connection. The
 * session ends when the peer connection is closed. Confined to the event loop, except for the
 * methods that its {@link DataConnection} calls.
 *
 * <p>The offer and the answer are signed, so an intermediary cannot substitute other certificates.
 * In addition, the first message in each direction on the channel signs both certificates as the
 * sender sees them. This prevents a man-in-the-middle attack on the channel itself, regardless of
 * what was signed elsewhere.
 */
public final class PeerNegotiation
    implements PeerConnection.Listener, DataConnection.Owner, IceRestarter.Actions {
  public static final String OFFER = "offer";
  static final String ANSWER = "answer";
  public static final String CANDIDATE = "candidate";
  private static final int NONCE_BYTES = 32;
  private static final String ROUND = "round";

  /** The maximum number of offers from one peer in one connection. */
  static final int OFFERS_MAX = 256;

  private static final int WINDOW_BYTES_MAX = 1 << 28;
  private static final byte[] NO_NONCE = {};

  /** The operations that a session needs from its transport. */
  interface Host {
    SigningKey identity();

    WebRtcOptions options();

    TransportLoop loop();

    PeerConnection connect(boolean offers, PeerConnection.Listener listener);

    /** Sends a signalling message to the peer over any route that is currently available. */
    void sendSignal(PeerNegotiation session, SignalJson data);

    /** Returns true if a signalling route to the peer is currently available. */
    boolean canSignal(PeerNegotiation session);

    /** Returns a signed signalling message that contains a session description. */
    SignalJson describe(
        PeerNegotiation session, String kind, byte[] nonce, byte[] offerNonce, String sdp);

    Lane acquireExecutor(PeerId peer);

    /** Reports that both ends are authenticated. */
    void onEstablished(PeerNegotiation session);

    /** Reports that the attempt has failed or that its connection has ended. */
    void onEnded(PeerNegotiation session, String reason);

    /** Reports that the peer connection is closed and that no more events follow. */
    void onClosed(PeerNegotiation session);

    void fault(String line);
  }

  private final Host host;
  private final PeerId remote;
  private final String id;
  private final boolean offers;
  private final RoomTracker.Presence presence;
  private final byte[] nonce = new byte[NONCE_BYTES];
  private final DataConnection connection;
  private final PeerConnection peer;
  private final List<SignalJson> unsentCandidates = new ArrayList<>();

  /** The remote candidates that wait until both descriptions are set. */
  private final List<Candidate> pendingCandidates = new ArrayList<>();

  private final IceRestarter iceRestarter;

  /** The hashes of the offers that were received. */
  private final Set<Digest> seenOffers = new HashSet<>();

  private volatile byte[] remoteNonce = NO_NONCE;
  private volatile byte[] ownFingerprint = {};
  private volatile byte[] remoteFingerprint = {};
  private int candidates;
  private boolean answering;
  private Optional<Offer> nextOffer = Optional.empty();
  private boolean isDescriptionSent;

  /** True while both descriptions are set. */
  private boolean isNegotiated;

  private boolean connected;
  private boolean awaitsAnswer;

  /** The number of local offers so far. Only an answer to the latest offer is accepted. */
  private int round;

  /**
   * True once the channel has been open, in which case the peer may have received the local proof.
   */
  private boolean wasOpen;

  private boolean isProofSent;
  private boolean isProofReceived;
  private boolean isEstablished;
  private boolean isEnded;
  private boolean isFreed;

  /** Creates a session. The caller then calls {@link #offer} or {@link #handleOffer}. */
  PeerNegotiation(
      Host host,
      RoomTracker.Presence presence,
      PeerId remote,
      String id,
      boolean offers,
      byte[] nonce) {
    this.host = host;
    this.presence = presence;
    this.remote = remote;
    this.id = id;
    this.offers = offers;
    System.arraycopy(nonce, 0, this.nonce, 0, NONCE_BYTES);
    connection =
        new DataConnection(remote, offers, this, host.acquireExecutor(remote), host.options());
    peer = host.connect(offers, this);
    WebRtcOptions options = host.options();
    iceRestarter =
        new IceRestarter(
            this,
            options.limit(Limit.SILENCE_MILLIS_MAX),
            options.limit(Limit.RESTART_OFFER_MILLIS_FIRST),
            options.limit(Limit.RESTART_MILLIS_MAX));
    schedule(options.limit(Limit.SET_UP_MILLIS_MAX), this::onSetUpTimeout);
  }

  private void onSetUpTimeout() {
    if (!isEstablished) {
      fail("not set up in " + host.options().limit(Limit.SET_UP_MILLIS_MAX) + " ms");
    }
  }

  PeerId remote() {
    return remote;
  }

  String id() {
    return id;
  }

  boolean isOffering() {
    return offers;
  }

  boolean isEstablished() {
    return isEstablished;
  }

  /** Returns true if the only message exchanged so far is the local offer. */
  boolean isUnanswered() {
    return offers && !isEstablished && awaitsAnswer;
  }

  /** Returns true if the unanswered local offer was sent to an earlier member id of the peer. */
  boolean hasStaleOffer(RoomTracker.Presence current) {
    return isUnanswered()
        && presence.server() == current.server()
        && presence.room().equals(current.room())
        && !presence.equals(current);
  }

  RoomTracker.Presence presence() {
    return presence;
  }

  DataConnection connection() {
    return connection;
  }

  // ---- signalling messages

  void offer(boolean restart) {
    awaitsAnswer = true;
    isNegotiated = false;
    int current = ++round;
    peer.offer(restart, sdp -> describe(OFFER, NO_NONCE, sdp, current));
  }

  /** Handles an offer from the peer, whose signature has been verified. */
  void handleOffer(byte[] peerNonce, String sdp, int offerRound) throws ProtocolViolationException {
    if (seenOffers.size() >= OFFERS_MAX
        || !seenOffers.add(Digest.sha256(sdp.getBytes(StandardCharsets.UTF_8)))) {
      throw new ProtocolViolationException("a repeated offer, or too many offers");
    }
    pinRemoteIdentity(peerNonce, sdp);
    String filtered = SdpValidator.withAllowedCandidates(sdp, host.options().relayOnly());
    if (answering) {
      nextOffer =
          Optional.of(new Offer(filtered, offerRound)); // Replaces any offer that is still queued.
    } else {
      answer(new Offer(filtered, offerRound));
    }
  }

  /**
   * Answers one offer at a time, because the library rejects an answer to an offer that another
   * offer has replaced.
   */
  private void answer(Offer offer) throws ProtocolViolationException {
    answering = true;
    isNegotiated = false;
    try {
      peer.answer(offer.sdp(), localSdp -> onAnswerCreated(localSdp, offer.round()));
    } catch (ProtocolViolationException e) {
      fail(e.reason());
      throw e;
    }
  }

  private void onAnswerCreated(String localSdp, int offerRound) {
    describe(ANSWER, remoteNonce, localSdp, offerRound);
    completeNegotiation();
    answering = false;
    Optional<Offer> next = nextOffer;
    nextOffer = Optional.empty();
    try {
      if (next.isPresent()) {
        answer(next.get());
      }
    } catch (ProtocolViolationException e) {
      host.fault("peer " + remote + ": " + e.reason());
    }
  }

  private record Offer(String sdp, int round) {}

  private record Candidate(String mid, int line, String text) {}

  private void completeNegotiation() {
    isNegotiated = true;
    pendingCandidates.forEach(
        candidate -> peer.candidate(candidate.mid(), candidate.line(), candidate.text()));
    pendingCandidates.clear();
  }

  /**
   * Returns true if an answer belongs to the latest local offer, and false if it belongs to a
   * superseded offer.
   */
  boolean awaitsAnswerTo(int offerRound) throws ProtocolViolationException {
    if (offers && offerRound < round) {
      return false;
    }
    if (!offers || !awaitsAnswer) {
      throw new ProtocolViolationException("an answer without an offer");
    }
    return true;
  }

  /** Handles an expected answer. Its signature, which covers the local nonce, has been verified. */
  void handleAnswer(byte[] peerNonce, String sdp) throws ProtocolViolationException {
    awaitsAnswer = false;
    if (isEstablished && !Arrays.equals(peerNonce, remoteNonce)) {
      connection.finish("the peer has restarted", false);
      return;
    }
    pinRemoteIdentity(peerNonce, sdp);
    int current = round;
    try {
      peer.accept(
          SdpValidator.withAllowedCandidates(sdp, host.options().relayOnly()),
          () -> onAnswerApplied(current));
    } catch (ProtocolViolationException e) {
      fail(e.reason());
      throw e;
    }
  }

  private void onAnswerApplied(int offerRound) {
    if (offerRound
        == round) { // Otherwise there is a later offer whose answer is still outstanding.
      completeNegotiation();
    }
    iceRestarter.onAnswered();
  }

  /**
   * Returns the number of the offer that a description contains or answers. The number is not
   * signed, because an attacker who changes it achieves no more than by dropping the description.
   */
  int round(SignalJson data) throws ProtocolViolationException {
    return data.has(ROUND) ? data.number(ROUND, OFFERS_MAX) : round;
  }

  byte[] nonce() {
    return nonce.clone();
  }

  private void pinRemoteIdentity(byte[] peerNonce, String sdp) throws ProtocolViolationException {
    byte[] fingerprint = SdpValidator.fingerprint(sdp);
    boolean isFirst = remoteNonce.length == 0;
    if (!isFirst
        && !(Arrays.equals(fingerprint, remoteFingerprint)
            && Arrays.equals(peerNonce, remoteNonce))) {
      throw new ProtocolViolationException("a different certificate or nonce during a connection");
    }
    remoteFingerprint = fingerprint;
    remoteNonce = peerNonce;
  }

  void handleCandidate(SignalJson data) throws ProtocolViolationException {
    if (++candidates > host.options().limit(Limit.CANDIDATES_MAX)) {
      throw new ProtocolViolationException("too many candidates");
    }
    String mid = data.text("mid", 16);
    int line = data.number("line", 16);
    String text = data.text("candidate", 1_024);
    if (!text.isEmpty() && SdpValidator.isAllowedCandidate(text, host.options().relayOnly())) {
      pendingCandidates.add(new Candidate(mid, line, text));
      if (isNegotiated) {
        completeNegotiation();
      }
    }
  }

  private void describe(String kind, byte[] offerNonce, String sdp, int offerRound) {
    try {
      ownFingerprint = SdpValidator.fingerprint(sdp);
    } catch (ProtocolViolationException e) {
      throw new IllegalStateException("the local description is invalid: " + e.reason(), e);
    }
    SignalJson data = host.describe(this, kind, nonce, offerNonce, sdp);
    data.put(ROUND, offerRound);
    host.sendSignal(this, data);
    isDescriptionSent = true;
    unsentCandidates.forEach(each -> host.sendSignal(this, each));
    unsentCandidates.clear();
  }

  @Override
  public void candidate(String mid, int line, String text) {
    SignalJson data = new SignalJson();
    data.put("kind", CANDIDATE);
    data.put("mid", mid);
    data.put("line", line);
    data.put("candidate", text);
    if (isDescriptionSent) {
      host.sendSignal(this, data);
    } else {
      unsentCandidates.add(data);
    }
  }

  // ---- events of the peer connection

  @Override
  public void connected() {
    connected = true;
    iceRestarter.onPathRestored();
  }

  @Override
  public void disconnected() {
    connected = false;
    pathLost();
  }

  void pathLost() {
    if (isEstablished && !isEnded) {
      iceRestarter.onPathLost();
    }
  }

  /** Handles the return of a signalling route to the peer, possibly after an interruption. */
  void onRouteAvailable() {
    iceRestarter.onRouteAvailable();
  }

  @Override
  public boolean isConnected() {
    return connected;
  }

  @Override
  public boolean canOffer() {
    return offers && !isEnded && round < OFFERS_MAX && host.canSignal(this);
  }

  @Override
  public void offerRestart() {
    candidates = 0;
    offer(true);
  }

  @Override
  public void giveUp() {
    connection.finish("the peer cannot be reached any more", false);
  }

  /**
   * Returns true if an ICE restart offer for this connection should be accepted. The peer may
   * consider the connection established before this side does, if its proof was lost together with
   * the path. The peer also may not know yet that the connection has ended. However, the peer
   * cannot have lost a path before the local channel was open.
   */
  boolean mayRestart() throws ProtocolViolationException {
    if (offers || !wasOpen && !isEnded) {
      throw new ProtocolViolationException("a second offer in one attempt");
    }
    return !isEnded;
  }

  /** Handles an ICE restart offer for this connection, whose signature has been verified. */
  void handleRestartOffer(byte[] peerNonce, String sdp, int offerRound)
      throws ProtocolViolationException {
    candidates = 0;
    handleOffer(peerNonce, sdp, offerRound);
  }

  @Override
  public void channelOpen() {
    wasOpen = true;
    byte[] signature =
        SignaturePayload.proof(
                ownFingerprint,
                remoteFingerprint,
                remoteNonce,
                new PeerId(host.identity().publicKey()),
                remote)
            .sign(host.identity());
    isProofSent =
        peer.send(
            DataConnection.proof(
                host.identity().publicKey().bytes(),
                signature,
                host.options().limit(Limit.UNCONSUMED_BYTES_MAX)));
    establishIfAuthenticated();
  }

  @Override
  public void message(byte[] message) {
    connection.message(message);
  }

  @Override
  public void ended(String reason) {
    if (isEnded) {
      free();
    } else if (isEstablished) {
      connection.finish(reason, false);
    } else {
      fail(reason);
    }
  }

  /** Fails a connection attempt that has not completed. */
  void fail(String reason) {
    if (!isEnded && !isEstablished) {
      isEnded = true;
      host.onEnded(this, reason);
      connection.discardPendingCallbacks();
      free();
    }
  }

  /** Closes the peer connection immediately. Further calls have no effect. */
  void free() {
    if (!isFreed) {
      isFreed = true;
      isEnded = true;
      peer.close();
      host.onClosed(this);
    }
  }

  private void establishIfAuthenticated() {
    if (isProofSent && isProofReceived && !isEstablished && !isEnded) {
      isEstablished = true;
      host.onEstablished(this);
    }
  }

  // ---- calls from the data connection, on any thread

  @Override
  public int verifyProof(byte[] proof) throws ProtocolViolationException {
    if (proof.length != 101) {
      throw new ProtocolViolationException("a proof of " + proof.length + " bytes");
    }
    ByteBuffer in = ByteBuffer.wrap(proof, 1, 100);
    byte[] key = new byte[32];
    byte[] signature = new byte[64];
    in.get(key);
    in.get(signature);
    int window = in.getInt();
    if (!MessageDigest.isEqual(key, remote.key().bytes())) {
      throw new ProtocolViolationException(
          "the proof of another peer, " + new PeerId(PublicKey.of(key)));
    }
    SignaturePayload expected =
        SignaturePayload.proof(
            remoteFingerprint,
            ownFingerprint,
            nonce,
            remote,
            new PeerId(host.identity().publicKey()));
    if (!expected.isSignedBy(remote.key(), signature)) {
      throw new ProtocolViolationException("a proof that does not match this channel");
    }
    if (window < DataConnection.MESSAGE_BYTES_MAX * 2 || window > WINDOW_BYTES_MAX) {
      throw new ProtocolViolationException("a window of " + window + " bytes");
    }
    return window;
  }

  @Override
  public void onAuthenticated() {
    host.loop()
        .execute(
            () -> {
              isProofReceived = true;
              establishIfAuthenticated();
            });
  }

  @Override
  public boolean send(byte[] message) {
    return peer.send(message);
  }

  @Override
  public long buffered() {
    return peer.buffered();
  }

  @Override
  public TransportLoop loop() {
    return host.loop();
  }

  @Override
  public void schedule(int millis, Runnable task) {
    host.loop().after(millis, task);
  }

  @Override
  public void onEnded(boolean sendClose) {
    host.loop()
        .execute(
            () -> {
              if (isEnded) {
                return;
              }
              isEnded = true;
              host.onEnded(this, "the connection has ended");
              if (sendClose && peer.send(new byte[] {DataConnection.CLOSE})) {
                schedule(host.options().limit(Limit.LINGER_MILLIS_MAX), this::free);
              } else {
                free();
              }
            });
  }

  @Override
  public void fault(String reason) {
    host.fault("peer " + remote + ": " + reason);
    host.loop()
        .execute(
            () -> {
              if (isEstablished) {
                connection.finish(reason, false);
              } else {
                fail(reason);
              }
            });
  }
}
