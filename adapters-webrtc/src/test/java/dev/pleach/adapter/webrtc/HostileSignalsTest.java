package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.webrtc.internal.signal.SignalJson;
import dev.pleach.adapter.webrtc.internal.signal.Signals;
import dev.pleach.adapter.webrtc.internal.signal.Statement;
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
  private static final WebRtcOptions SOON =
      WebRtcOptions.defaults()
          .withLimit(WebRtcOptions.Limit.SET_UP_MILLIS_MAX, 3_000)
          .withLimit(WebRtcOptions.Limit.FIND_MILLIS_MAX, 1_000);

  private final SignalHub hub = new SignalHub();

  @BeforeEach
  void needsWebRtc() {
    NeedsWebRtc.orSkip();
  }

  private Party party(int number) {
    return new Party(number, List.of(hub), SOON);
  }

  private static UnaryOperator<SignalHub.Said> changing(String kind, UnaryOperator<String> sdp) {
    return said -> {
      SignalJson data = said.copy();
      if (data.text("kind").equals(kind)) {
        data.put("sdp", sdp.apply(data.text("sdp")));
      }
      return new SignalHub.Said(said.envelope(), data);
    };
  }

  private static String otherFingerprint(String sdp) {
    return sdp.replaceAll("(a=fingerprint:sha-256 )..:..", "$100:00");
  }

  @Test
  void tamperedOffer_isRefusedByName() {
    hub.tamper(changing("offer", HostileSignalsTest::otherFingerprint));
    try (Party alice = party(1);
        Party bob = party(2)) {
      CompletableFuture<?> dialled = alice.dial(bob);
      bob.awaitFault("an offer that " + alice.id() + " has not signed");
      assertThatThrownBy(dialled::join).hasMessageContaining("not set up in 3000 ms");
      assertThat(bob.connections).isEmpty();
    }
  }

  @Test
  void tamperedAnswer_isRefusedByName() {
    hub.tamper(changing("answer", HostileSignalsTest::otherFingerprint));
    try (Party alice = party(1);
        Party bob = party(2)) {
      CompletableFuture<?> dialled = alice.dial(bob);
      alice.awaitFault("an answer that " + bob.id() + " has not signed");
      assertThatThrownBy(dialled::join).hasMessageContaining("not set up");
      assertThat(alice.connections).isEmpty();
    }
  }

  @Test
  void offerSignedByAnother_isNotTakenForThePeers() {
    // Mallory, who relays the signalling messages, answers in place of Bob with her own key.
    hub.tamper(
        said -> {
          SignalJson data = said.copy();
          if (data.text("kind").equals("answer")) {
            data.put("peer", Party.id(3).toString());
          }
          return new SignalHub.Said(said.envelope(), data);
        });
    try (Party alice = party(1);
        Party bob = party(2)) {
      CompletableFuture<?> dialled = alice.dial(bob);
      alice.awaitFault("an answer of " + Party.id(3) + " to an offer for " + bob.id());
      assertThatThrownBy(dialled::join).hasMessageContaining("not set up");
    }
  }

  @Test
  void helloInAnothersName_isNotBelieved() {
    hub.tamper(
        said -> {
          SignalJson data = said.copy();
          if (data.text("kind").equals("hello")) {
            data.put("peer", Party.id(3).toString());
          }
          return new SignalHub.Said(said.envelope(), data);
        });
    try (Party alice = party(1);
        Party bob = party(2)) {
      alice.awaitFault("a hello that its peer has not signed");
      assertThatThrownBy(alice.dial(bob)::join).hasMessageContaining("the peer is not in the room");
    }
  }

  /** Returns a reference that will receive the first offer that is sent. */
  private AtomicReference<SignalHub.Said> firstOffer() {
    AtomicReference<SignalHub.Said> offer = new AtomicReference<>();
    hub.tamper(
        said -> {
          if (said.data().text("kind").equals("offer")) {
            offer.compareAndSet(null, said);
          }
          return said;
        });
    return offer;
  }

  @Test
  void replayedOffer_isRefusedFromAnotherMember() {
    AtomicReference<SignalHub.Said> offer = firstOffer();
    try (Party alice = party(1);
        Party bob = party(2)) {
      alice.connect(bob);
      Signals.Envelope was = offer.get().envelope();
      hub.inject(
          new Signals.Envelope(was.room(), "member-9", was.to(), "another"), offer.get().data());
      bob.awaitFault("an offer that " + alice.id() + " has not signed");
      // Replay the offer from the same member, as the server could. The existing connection stays
      // open.
      hub.inject(was, offer.get().data());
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
    List<SignalHub.Said> ofTheFirst = new ArrayList<>();
    AtomicReference<String> first = new AtomicReference<>("");
    hub.tamper(
        said -> {
          String id = said.envelope().connection();
          if (!id.isEmpty()) {
            first.compareAndSet("", id);
          }
          if (!id.isEmpty() && id.equals(first.get())) {
            ofTheFirst.add(said);
            return isAnswer(said) ? toNobody(said) : said;
          }
          if (isAnswer(said)) {
            ofTheFirst.forEach(old -> hub.inject(old.envelope(), old.data()));
          }
          return said;
        });
    try (Party alice = party(1);
        Party bob = party(2)) {
      assertThatThrownBy(alice.dial(bob)::join).hasMessageContaining("not set up");
      alice.connect(bob);
      ofTheFirst.forEach(old -> hub.inject(old.envelope(), old.data()));
      exchange(alice, bob);
      assertThat(ofTheFirst).anyMatch(said -> said.data().text("kind").equals("offer"));
      assertThat(alice.connections).hasSize(1);
      assertThat(bob.connections).hasSize(1);
      assertThat(alice.closed + bob.closed).isZero();
      assertThat(alice.faults).isEmpty();
      assertThat(bob.faults).isEmpty();
    }
  }

  private static boolean isAnswer(SignalHub.Said said) {
    return said.data().text("kind").equals("answer");
  }

  private static SignalHub.Said toNobody(SignalHub.Said said) {
    Signals.Envelope to = said.envelope();
    return new SignalHub.Said(
        new Signals.Envelope(to.room(), to.from(), "nobody", to.connection()), said.data());
  }

  /** Each offer has a different id and a valid signature, which even a known peer can produce. */
  @Test
  void floodOfOffers_isRefusedByNameAndBounded() {
    AtomicReference<SignalHub.Said> offer = firstOffer();
    WebRtcOptions few = SOON.withLimit(WebRtcOptions.Limit.OFFERS_PER_MINUTE_MAX, 10);
    try (Party alice = party(1);
        Party bob = new Party(2, List.of(hub), few)) {
      alice.connect(bob);
      for (int i = 0; i < 10; i++) {
        SignalHub.Said again = signedAgain(offer.get(), offer.get().envelope().from(), "id" + i, 1);
        hub.inject(again.envelope(), again.data());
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
  void floodOfOneMember_leavesRoomForOthers() {
    AtomicReference<SignalHub.Said> offer = firstOffer();
    WebRtcOptions few =
        SOON.withLimit(WebRtcOptions.Limit.OFFERS_PER_MEMBER_MAX, 2)
            .withLimit(WebRtcOptions.Limit.OFFERS_PER_MINUTE_MAX, 5);
    try (Party alice = party(1);
        Party bob = new Party(2, List.of(hub), few);
        Party carol = party(3)) {
      alice.connect(bob);
      for (int i = 0; i < 5; i++) {
        SignalHub.Said again = signedAgain(offer.get(), "member-9", "id" + i, 10 + i);
        hub.inject(again.envelope(), again.data());
      }
      bob.awaitFault("more than 2 offers of one member in a minute");
      assertThat(carol.connect(bob).remote()).isEqualTo(bob.id());
    }
  }

  /** Verifying the signature is the most expensive check, so all other checks come first. */
  @Test
  void offerOneTooMany_isRefusedWithoutALookAtItsSignature() {
    AtomicReference<SignalHub.Said> offer = firstOffer();
    WebRtcOptions one = SOON.withLimit(WebRtcOptions.Limit.OFFERS_PER_MINUTE_MAX, 1);
    try (Party alice = party(1);
        Party bob = new Party(2, List.of(hub), one)) {
      alice.connect(bob);
      Signals.Envelope was = offer.get().envelope();
      hub.inject(
          new Signals.Envelope(was.room(), "member-9", was.to(), "another"), offer.get().data());
      bob.awaitFault("member-9");
      assertThat(bob.faults).allMatch(line -> line.contains("more than 1 offers of all peers"));
    }
  }

  private static SignalHub.Said signedAgain(SignalHub.Said offer, String from, String id, int key) {
    Signals.Envelope was = offer.envelope();
    Signals.Envelope now = new Signals.Envelope(was.room(), from, was.to(), id);
    SignalJson data = offer.copy();
    byte[] nonce = Base64.getUrlDecoder().decode(data.text("nonce"));
    String sdp = data.text("sdp");
    Statement said = Statement.description("offer", now, nonce, new byte[0], sdp);
    data.put("sig", said.sign(Party.key(key)));
    data.put("peer", Party.id(key).toString());
    return new SignalHub.Said(now, data);
  }

  @Test
  void garbage_isRefusedByNameAndHarmsNobody() {
    List<Signals.Envelope> seen = new ArrayList<>();
    hub.tamper(
        said -> {
          synchronized (seen) {
            seen.add(said.envelope());
          }
          return said;
        });
    try (Party alice = party(1);
        Party bob = party(2)) {
      alice.connect(bob);
      Signals.Envelope envelope;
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
  void peerThatIsNotValid_isNeitherFoundNorAnswered() {
    try (Party alice = party(1);
        Party bob = new Party(2, List.of(hub), SOON.withPeers(peer -> peer.equals(Party.id(3))))) {
      CompletableFuture<?> dialled = alice.dial(bob);
      bob.awaitFault("an offer in the name of " + alice.id() + ", which this node does not accept");
      assertThatThrownBy(dialled::join).hasMessageContaining("not set up");
      assertThatThrownBy(bob.dial(alice)::join).hasMessageContaining("does not accept the peer");
      assertThat(bob.connections).isEmpty();
    }
  }

  static void exchange(Party one, Party other) {
    Connection there = one.connections.get(one.connections.size() - 1);
    Connection here = other.connections.get(other.connections.size() - 1);
    int heardOne = one.frames.size();
    int heardOther = other.frames.size();
    there.send(new byte[] {1});
    here.send(new byte[] {2});
    other.await("a frame", () -> other.frames.size() > heardOther);
    one.await("a frame back", () -> one.frames.size() > heardOne);
  }
}
