package dev.pleach.adapter.webrtc.internal.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.onvoid.webrtc.CreateSessionDescriptionObserver;
import dev.onvoid.webrtc.RTCConfiguration;
import dev.onvoid.webrtc.RTCDataChannelInit;
import dev.onvoid.webrtc.RTCOfferOptions;
import dev.onvoid.webrtc.RTCPeerConnection;
import dev.onvoid.webrtc.RTCSessionDescription;
import dev.pleach.adapter.webrtc.RecordingPeer;
import dev.pleach.adapter.webrtc.WebRtcAssumptions;
import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.internal.channel.PeerConnection;
import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.adapter.webrtc.internal.jvm.NativeLibrary;
import dev.pleach.adapter.webrtc.internal.jvm.NativePeerConnection;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import dev.pleach.port.support.Lane;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which offers a {@link PeerNegotiation} accepts. There is no network, and scheduled tasks
 * never run.
 */
@Tag("integration")
class PeerNegotiationTest implements PeerNegotiation.Host {
  private static final byte[] NONCE = new byte[32];
  private String sdp = "";
  private PeerNegotiation session;
  private boolean isEnded;

  @BeforeEach
  void createSession() throws Exception {
    WebRtcAssumptions.assumeAvailable();
    sdp = createOffer();
    RoomTracker.Presence presence = new RoomTracker.Presence(0, RecordingPeer.ROOM, "us", "them");
    session = new PeerNegotiation(this, presence, RecordingPeer.id(2), "id", false, NONCE);
    session.handleOffer(NONCE, sdp, 1);
  }

  private static String createOffer() throws Exception {
    CompletableFuture<String> result = new CompletableFuture<>();
    RTCPeerConnection peer =
        NativeLibrary.acquireFactory()
            .createPeerConnection(new RTCConfiguration(), candidate -> {});
    peer.createDataChannel("any", new RTCDataChannelInit());
    peer.createOffer(
        new RTCOfferOptions(),
        new CreateSessionDescriptionObserver() {
          @Override
          public void onSuccess(RTCSessionDescription description) {
            result.complete(description.sdp);
          }

          @Override
          public void onFailure(String error) {
            result.completeExceptionally(new AssertionError(error));
          }
        });
    try {
      return result.get(30, TimeUnit.SECONDS);
    } finally {
      peer.close();
    }
  }

  @AfterEach
  void freeSession() {
    if (session != null) {
      session.free();
    }
  }

  /**
   * The local proof has reached the peer, but the proof of the peer was lost together with the
   * path.
   */
  @Test
  void restartOffer_afterChannelOpenBeforeRemoteProof_isAccepted()
      throws ProtocolViolationException {
    session.channelOpen();
    assertThat(session.isEstablished()).isFalse();
    assertThat(session.mayRestart()).isTrue();
    session.handleRestartOffer(NONCE, sdp + "a=x\r\n", 2);
    assertThatThrownBy(() -> session.handleRestartOffer(NONCE, sdp, 3))
        .isInstanceOf(ProtocolViolationException.class);
  }

  /** The peer cannot know yet that the session has ended. */
  @Test
  void restartOffer_sessionEnded_isIgnoredWithoutViolation() throws ProtocolViolationException {
    session.fail("for a test");
    assertThat(session.mayRestart()).isFalse();
  }

  @Test
  void secondOfferBeforeTheChannelWasOpen_isRefused() {
    assertThatThrownBy(() -> session.mayRestart())
        .isInstanceOf(ProtocolViolationException.class)
        .hasMessageContaining("a second offer in one attempt");
  }

  /**
   * The native library throws an error for this offer, and the error must not reach the event loop.
   */
  @Test
  void unparsableOffer_isRejectedAndEndsTheAttempt() {
    session.free();
    RoomTracker.Presence presence = new RoomTracker.Presence(0, RecordingPeer.ROOM, "us", "them");
    session = new PeerNegotiation(this, presence, RecordingPeer.id(3), "another", false, NONCE);
    String unreadable = sdp.replace("o=", "q=");
    assertThatThrownBy(() -> session.handleOffer(NONCE, unreadable, 1))
        .isInstanceOf(ProtocolViolationException.class)
        .hasMessageContaining("cannot be read");
    assertThat(isEnded).isTrue();
  }

  @Override
  public SigningKey identity() {
    return RecordingPeer.key(1);
  }

  @Override
  public WebRtcOptions options() {
    return WebRtcOptions.defaults();
  }

  @Override
  public TransportLoop loop() {
    return new TransportLoop() {
      @Override
      public void execute(Runnable task) {}

      @Override
      public void after(int millis, Runnable task) {}
    };
  }

  @Override
  public PeerConnection connect(boolean offers, PeerConnection.Listener listener) {
    return new NativePeerConnection(
        new RTCConfiguration(), offers, task -> {}, Runnable::run, listener);
  }

  @Override
  public void sendSignal(PeerNegotiation source, SignalJson data) {}

  @Override
  public boolean canSignal(PeerNegotiation source) {
    return false;
  }

  @Override
  public SignalJson describe(
      PeerNegotiation source, String kind, byte[] nonce, byte[] offerNonce, String sdp) {
    return new SignalJson();
  }

  @Override
  public Lane acquireExecutor(PeerId peer) {
    return new Lane(Runnable::run, e -> {});
  }

  @Override
  public void onEstablished(PeerNegotiation source) {}

  @Override
  public void onEnded(PeerNegotiation source, String reason) {
    isEnded = true;
  }

  @Override
  public void onClosed(PeerNegotiation source) {}

  @Override
  public void fault(String line) {}
}
