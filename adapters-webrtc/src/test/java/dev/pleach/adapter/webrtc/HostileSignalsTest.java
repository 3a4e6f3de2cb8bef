package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.SignallingClient;
import dev.pleach.adapter.webrtc.internal.signal.SignaturePayload;
import dev.pleach.port.Connection;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that a signalling intermediary cannot establish a connection by modifying, replaying or
 * forging messages.
 */
@Timeout(120)
@Tag("integration")
class HostileSignalsTest {
  private static final WebRtcOptions SHORT_TIMEOUTS =
      WebRtcOptions.defaults()
          .withLimit(WebRtcOptions.Limit.SET_UP_MILLIS_MAX, 3_000)
          .withLimit(WebRtcOptions.Limit.FIND_MILLIS_MAX, 1_000);

  private final FakeSignallingServer hub = new FakeSignallingServer();

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
  }

  private RecordingPeer party(int number) {
    return new RecordingPeer(number, List.of(hub), SHORT_TIMEOUTS);
  }

  private static UnaryOperator<FakeSignallingServer.Message> rewritingSdp(
      String kind, UnaryOperator<String> sdp) {
    return message -> {
      SignalJson data = message.copy();
      if (data.text("kind").equals(kind)) {
        data.put("sdp", sdp.apply(data.text("sdp")));
      }
      return new FakeSignallingServer.Message(message.envelope(), data);
    };
  }

  private static String otherFingerprint(String sdp) {
    return sdp.replaceAll("(a=fingerprint:sha-256 )..:..", "$100:00");
  }

  @Test
  void tamperedOffer_isRejectedWithReason() {
    hub.tamper(rewritingSdp("offer", HostileSignalsTest::otherFingerprint));
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = party(2)) {
      CompletableFuture<?> dialled = alice.dial(bob);
      bob.awaitFault("an offer that " + alice.id() + " has not signed");
      assertThatThrownBy(dialled::join).hasMessageContaining("not set up in 3000 ms");
      assertThat(bob.connections).isEmpty();
    }
  }

  @Test
  void tamperedAnswer_isRejectedWithReason() {
    hub.tamper(rewritingSdp("answer", HostileSignalsTest::otherFingerprint));
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = party(2)) {
      CompletableFuture<?> dialled = alice.dial(bob);
      alice.awaitFault("an answer that " + bob.id() + " has not signed");
      assertThatThrownBy(dialled::join).hasMessageContaining("not set up");
      assertThat(alice.connections).isEmpty();
    }
  }

  @Test
  void answerFromDifferentPeer_isRejected() {
    // Mallory, who relays the signalling messages, answers in place of Bob with her own key.
    hub.tamper(
        message -> {
          SignalJson data = message.copy();
          if (data.text("kind").equals("answer")) {
            data.put("peer", RecordingPeer.id(3).toString());
          }
          return new FakeSignallingServer.Message(message.envelope(), data);
        });
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = party(2)) {
      CompletableFuture<?> dialled = alice.dial(bob);
      alice.awaitFault("an answer of " + RecordingPeer.id(3) + " to an offer for " + bob.id());
      assertThatThrownBy(dialled::join).hasMessageContaining("not set up");
    }
  }

  @Test
  void helloWithForgedPeerId_isRejected() {
    hub.tamper(
        message -> {
          SignalJson data = message.copy();
          if (data.text("kind").equals("hello")) {
            data.put("peer", RecordingPeer.id(3).toString());
          }
          return new FakeSignallingServer.Message(message.envelope(), data);
        });
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = party(2)) {
      alice.awaitFault("a hello that its peer has not signed");
      assertThatThrownBy(alice.dial(bob)::join).hasMessageContaining("the peer is not in the room");
    }
  }

  /** Returns a reference that will receive the first offer that is sent. */
  private AtomicReference<FakeSignallingServer.Message> firstOffer() {
    AtomicReference<FakeSignallingServer.Message> offer = new AtomicReference<>();
    hub.tamper(
        message -> {
          if (message.data().text("kind").equals("offer")) {
            offer.compareAndSet(null, message);
          }
          return message;
        });
    return offer;
  }

  @Test
  void replayedOffer_isRejectedAndConnectionStaysOpen() {
    AtomicReference<FakeSignallingServer.Message> offer = firstOffer();
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = party(2)) {
      alice.connect(bob);
      SignallingClient.Envelope original = offer.get().envelope();
      hub.inject(
          new SignallingClient.Envelope(original.room(), "member-9", original.to(), "another"),
          offer.get().data());
      bob.awaitFault("an offer that " + alice.id() + " has not signed");
      // Replay the offer from the same member, as the server could. The existing connection stays
      // open.
      hub.inject(original, offer.get().data());
      bob.awaitFault("a repeated offer");
      exchange(alice, bob);
    }
  }

  /**
   * The first attempt fails because its answer never arrives. All its messages are replayed during
   * the second attempt, and again after the second attempt has completed.
   */
  @Test
  void rx9125_staleSignalsIgnored() {
    List<FakeSignallingServer.Message> firstAttemptMessages = new ArrayList<>();
    AtomicReference<String> first = new AtomicReference<>("");
    hub.tamper(
        message -> {
          String id = message.envelope().connection();
          if (!id.isEmpty()) {
            first.compareAndSet("", id);
          }
          if (!id.isEmpty() && id.equals(first.get())) {
            firstAttemptMessages.add(message);
            return isAnswer(message) ? misaddress(message) : message;
          }
          if (isAnswer(message)) {
            firstAttemptMessages.forEach(old -> hub.inject(old.envelope(), old.data()));
          }
          return message;
        });
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = party(2)) {
      assertThatThrownBy(alice.dial(bob)::join).hasMessageContaining("not set up");
      alice.connect(bob);
      firstAttemptMessages.forEach(old -> hub.inject(old.envelope(), old.data()));
      exchange(alice, bob);
      assertThat(firstAttemptMessages)
          .anyMatch(message -> message.data().text("kind").equals("offer"));
      assertThat(alice.connections).hasSize(1);
      assertThat(bob.connections).hasSize(1);
      assertThat(alice.closed + bob.closed).isZero();
      assertThat(alice.faults).isEmpty();
      assertThat(bob.faults).isEmpty();
    }
  }

  private static boolean isAnswer(FakeSignallingServer.Message message) {
    return message.data().text("kind").equals("answer");
  }

  private static FakeSignallingServer.Message misaddress(FakeSignallingServer.Message message) {
    SignallingClient.Envelope to = message.envelope();
    return new FakeSignallingServer.Message(
        new SignallingClient.Envelope(to.room(), to.from(), "nobody", to.connection()),
        message.data());
  }

  /** Each offer has a different id and a valid signature, which even a known peer can produce. */
  @Test
  void floodOfOffers_isRateLimited() {
    AtomicReference<FakeSignallingServer.Message> offer = firstOffer();
    WebRtcOptions limited = SHORT_TIMEOUTS.withLimit(WebRtcOptions.Limit.OFFERS_PER_MINUTE_MAX, 10);
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), limited)) {
      alice.connect(bob);
      for (int i = 0; i < 10; i++) {
        FakeSignallingServer.Message forged =
            signAgain(offer.get(), offer.get().envelope().from(), "id" + i, 1);
        hub.inject(forged.envelope(), forged.data());
      }
      bob.awaitFault("more than 10 offers of all peers in a minute");
      assertThat(bob.faults).hasSize(1);
      exchange(alice, bob);
    }
  }

  /**
   * Keys are free to generate, so all offers of one member count together, whichever keys they use.
   */
  @Test
  void floodFromOneMember_doesNotBlockOtherMembers() {
    AtomicReference<FakeSignallingServer.Message> offer = firstOffer();
    WebRtcOptions limited =
        SHORT_TIMEOUTS
            .withLimit(WebRtcOptions.Limit.OFFERS_PER_MEMBER_MAX, 2)
            .withLimit(WebRtcOptions.Limit.OFFERS_PER_MINUTE_MAX, 5);
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), limited);
        RecordingPeer carol = party(3)) {
      alice.connect(bob);
      for (int i = 0; i < 5; i++) {
        FakeSignallingServer.Message forged = signAgain(offer.get(), "member-9", "id" + i, 10 + i);
        hub.inject(forged.envelope(), forged.data());
      }
      bob.awaitFault("more than 2 offers of one member in a minute");
      assertThat(carol.connect(bob).remote()).isEqualTo(bob.id());
    }
  }

  /** Verifying the signature is the most expensive check, so all other checks come first. */
  @Test
  void offerOverRateLimit_isRejectedBeforeSignatureCheck() {
    AtomicReference<FakeSignallingServer.Message> offer = firstOffer();
    WebRtcOptions one = SHORT_TIMEOUTS.withLimit(WebRtcOptions.Limit.OFFERS_PER_MINUTE_MAX, 1);
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), one)) {
      alice.connect(bob);
      SignallingClient.Envelope original = offer.get().envelope();
      hub.inject(
          new SignallingClient.Envelope(original.room(), "member-9", original.to(), "another"),
          offer.get().data());
      bob.awaitFault("member-9");
      assertThat(bob.faults).allMatch(line -> line.contains("more than 1 offers of all peers"));
    }
  }

  private static FakeSignallingServer.Message signAgain(
      FakeSignallingServer.Message offer, String from, String id, int key) {
    SignallingClient.Envelope original = offer.envelope();
    SignallingClient.Envelope rewritten =
        new SignallingClient.Envelope(original.room(), from, original.to(), id);
    SignalJson data = offer.copy();
    byte[] nonce = Base64.getUrlDecoder().decode(data.text("nonce"));
    String sdp = data.text("sdp");
    SignaturePayload message =
        SignaturePayload.description("offer", rewritten, nonce, new byte[0], sdp);
    data.put("sig", message.sign(RecordingPeer.key(key)));
    data.put("peer", RecordingPeer.id(key).toString());
    return new FakeSignallingServer.Message(rewritten, data);
  }

  @Test
  void malformedMessages_areRejectedAndConnectionStaysOpen() {
    List<SignallingClient.Envelope> seen = new ArrayList<>();
    hub.tamper(
        message -> {
          synchronized (seen) {
            seen.add(message.envelope());
          }
          return message;
        });
    try (RecordingPeer alice = party(1);
        RecordingPeer bob = party(2)) {
      alice.connect(bob);
      SignallingClient.Envelope envelope;
      synchronized (seen) {
        envelope =
            seen.stream().filter(one -> !one.connection().isEmpty()).findFirst().orElseThrow();
      }
      for (String kind : List.of("offer", "answer", "candidate", "hello", "unheard-of")) {
        SignalJson data = new SignalJson();
        data.put("kind", kind);
        data.put("peer", "nobody");
        hub.inject(envelope, data);
      }
      hub.inject(envelope, new SignalJson());
      bob.awaitFault("a message without a valid 'kind'");
      exchange(alice, bob);
    }
  }

  @Test
  void unacceptedPeer_isNeitherDialledNorAnswered() {
    try (RecordingPeer alice = party(1);
        RecordingPeer bob =
            new RecordingPeer(
                2,
                List.of(hub),
                SHORT_TIMEOUTS.withPeers(peer -> peer.equals(RecordingPeer.id(3))))) {
      CompletableFuture<?> dialled = alice.dial(bob);
      bob.awaitFault("an offer in the name of " + alice.id() + ", which this node does not accept");
      assertThatThrownBy(dialled::join).hasMessageContaining("not set up");
      assertThatThrownBy(bob.dial(alice)::join).hasMessageContaining("does not accept the peer");
      assertThat(bob.connections).isEmpty();
    }
  }

  static void exchange(RecordingPeer one, RecordingPeer other) {
    Connection firstConnection = one.connections.get(one.connections.size() - 1);
    Connection secondConnection = other.connections.get(other.connections.size() - 1);
    int receivedByOne = one.frames.size();
    int receivedByOther = other.frames.size();
    firstConnection.send(new byte[] {1});
    secondConnection.send(new byte[] {2});
    other.await("a frame", () -> other.frames.size() > receivedByOther);
    one.await("a frame back", () -> one.frames.size() > receivedByOne);
  }
}
