package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.webrtc.internal.address.RoomAddress;
import dev.pleach.adapter.webrtc.internal.room.DataChannelTransport;
import dev.pleach.adapter.webrtc.internal.room.RoomTracker;
import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.SignallingClient;
import dev.pleach.adapter.webrtc.internal.signal.SignaturePayload;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the limits of the WebRTC transport on connections and connection attempts. */
@Timeout(120)
@Tag("integration")
class TransportLimitsTest {
  private final FakeSignallingServer hub = new FakeSignallingServer();

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
  }

  @Test
  void dial_connectionLimitReached_fails() {
    WebRtcOptions oneConnection =
        WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.CONNECTIONS_MAX, 1);
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), oneConnection);
        RecordingPeer bob = new RecordingPeer(2, hub);
        RecordingPeer carol = new RecordingPeer(3, hub)) {
      alice.connect(bob);
      assertThatThrownBy(() -> alice.dial(carol).get(30, TimeUnit.SECONDS))
          .hasMessageContaining("more than 1 connections");
    }
  }

  /**
   * Each hello from a new member id triggers a new offer, and the native library never frees the
   * memory of an attempt.
   */
  @Test
  void dial_peerKeepsRejoining_outgoingOffersAreRateLimited() {
    AtomicInteger attempts = new AtomicInteger();
    try (DataChannelTransport alice = transport(attempts)) {
      PeerAddress mallory =
          new RoomAddress(RecordingPeer.ROOM, Optional.of(RecordingPeer.id(9))).toPeerAddress();
      CompletableFuture<PeerId> dialled = alice.dial(mallory).toCompletableFuture();
      for (int i = 0; i < 30; i++) {
        hub.inject(
            new SignallingClient.Envelope(RecordingPeer.ROOM, "m" + i, "member-0", ""),
            hello("m" + i));
      }
      assertThatThrownBy(() -> dialled.get(30, TimeUnit.SECONDS))
          .hasMessageContaining("in a minute");
      assertThat(attempts).hasValue(10);
    }
  }

  private DataChannelTransport transport(AtomicInteger attempts) {
    SecureRandom random = new SecureRandom();
    DataChannelTransport transport =
        RecordingPeer.transport(
            RecordingPeer.key(1),
            WebRtcOptions.defaults()
                .withListen(RecordingPeer.ADDRESS)
                .withLimit(WebRtcOptions.Limit.OFFERS_PER_MINUTE_MAX, 10),
            List.of(hub),
            bytes -> {
              random.nextBytes(bytes);
              attempts.addAndGet(
                  bytes.length == 32 ? 1 : 0); // A request for 32 bytes is the nonce of an attempt.
            },
            line -> {});
    transport.start(
        connection -> {
          throw new AssertionError("no connection is expected");
        });
    CompletableFuture.runAsync(() -> {}, transport.loop())
        .join(); // Wait until the transport has started to join the room.
    return transport;
  }

  private static SignalJson hello(String member) {
    SignalJson hello = new SignalJson();
    hello.put("kind", RoomTracker.HELLO);
    hello.put("peer", RecordingPeer.id(9).toString());
    SignaturePayload statement = SignaturePayload.hello(RecordingPeer.ROOM, member, "member-0");
    hello.put("sig", statement.sign(RecordingPeer.key(9)));
    return hello;
  }
}
