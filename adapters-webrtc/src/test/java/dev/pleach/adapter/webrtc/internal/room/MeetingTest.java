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
import dev.pleach.adapter.webrtc.internal.jvm.NativeLibrary;
import dev.pleach.adapter.webrtc.internal.jvm.NativePeerConnection;
import dev.pleach.adapter.webrtc.internal.lane.TransportLoop;
import dev.pleach.adapter.webrtc.internal.signal.SignalFault;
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
 * Tests which offers a {@link Meeting} accepts. There is no network, and scheduled tasks never run.
 */
@Tag("integration")
class MeetingTest implements Meeting.Host {
  private static final byte[] NONCE = new byte[32];
  private String sdp = "";
  private Meeting meeting;
  private boolean isOver;

  @BeforeEach
  void begin() throws Exception {
    WebRtcAssumptions.assumeAvailable();
    sdp = offer();
    Rooms.Presence there = new Rooms.Presence(0, RecordingPeer.ROOM, "us", "them");
    meeting = new Meeting(this, there, RecordingPeer.id(2), "id", false, NONCE);
    meeting.takeOffer(NONCE, sdp, 1);
  }

  private static String offer() throws Exception {
    CompletableFuture<String> made = new CompletableFuture<>();
    RTCPeerConnection peer =
        NativeLibrary.acquireFactory()
            .createPeerConnection(new RTCConfiguration(), candidate -> {});
    peer.createDataChannel("any", new RTCDataChannelInit());
    peer.createOffer(
        new RTCOfferOptions(),
        new CreateSessionDescriptionObserver() {
          @Override
          public void onSuccess(RTCSessionDescription description) {
            made.complete(description.sdp);
          }

          @Override
          public void onFailure(String error) {
            made.completeExceptionally(new AssertionError(error));
          }
        });
    try {
      return made.get(30, TimeUnit.SECONDS);
    } finally {
      peer.close();
    }
  }

  @AfterEach
  void end() {
    if (meeting != null) {
      meeting.free();
    }
  }

  /**
   * The local proof has reached the peer, but the proof of the peer was lost together with the
   * path.
   */
  @Test
  void peerThatMetUsBeforeWeMetIt_mayOfferAnotherPath() throws SignalFault {
    meeting.channelOpen();
    assertThat(meeting.isMet()).isFalse();
    assertThat(meeting.mayRestart()).isTrue();
    meeting.takeRestart(NONCE, sdp + "a=x\r\n", 2);
    assertThatThrownBy(() -> meeting.takeRestart(NONCE, sdp, 3)).isInstanceOf(SignalFault.class);
  }

  /** The peer cannot know yet that the session has ended. */
  @Test
  void peerThatOffersAnotherPathForWhatIsOver_isNotBlamed() throws SignalFault {
    meeting.fail("for a test");
    assertThat(meeting.mayRestart()).isFalse();
  }

  @Test
  void secondOfferBeforeTheChannelWasOpen_isRefused() {
    assertThatThrownBy(() -> meeting.mayRestart())
        .isInstanceOf(SignalFault.class)
        .hasMessageContaining("a second offer in one attempt");
  }

  /**
   * The native library throws an error for this offer, and the error must not reach the event loop.
   */
  @Test
  void offerThatCannotBeRead_isRefusedAndEndsItsAttempt() {
    meeting.free();
    Rooms.Presence there = new Rooms.Presence(0, RecordingPeer.ROOM, "us", "them");
    meeting = new Meeting(this, there, RecordingPeer.id(3), "another", false, NONCE);
    String unreadable = sdp.replace("o=", "q=");
    assertThatThrownBy(() -> meeting.takeOffer(NONCE, unreadable, 1))
        .isInstanceOf(SignalFault.class)
        .hasMessageContaining("cannot be read");
    assertThat(isOver).isTrue();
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
  public void say(Meeting from, SignalJson data) {}

  @Override
  public boolean canSay(Meeting from) {
    return false;
  }

  @Override
  public SignalJson describe(Meeting of, String kind, byte[] nonce, byte[] answered, String sdp) {
    return new SignalJson();
  }

  @Override
  public Lane enterLane(PeerId peer) {
    return new Lane(Runnable::run, e -> {});
  }

  @Override
  public void met(Meeting one) {}

  @Override
  public void over(Meeting one, String reason) {
    isOver = true;
  }

  @Override
  public void gone(Meeting one) {}

  @Override
  public void fault(String line) {}
}
