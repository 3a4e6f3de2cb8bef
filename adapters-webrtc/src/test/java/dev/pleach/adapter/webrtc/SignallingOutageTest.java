package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.Connection;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that connections survive signalling server outages, and that a connection finds a new path
 * after losing its path.
 */
@Timeout(120)
@Tag("integration")
class SignallingOutageTest {
  /** Options that start an ICE restart soon after a path is lost. */
  private static final WebRtcOptions FAST_RESTART =
      WebRtcOptions.defaults()
          .withLimit(WebRtcOptions.Limit.SILENCE_MILLIS_MAX, 100)
          .withLimit(WebRtcOptions.Limit.RESTART_OFFER_MILLIS_FIRST, 200);

  private final FakeSignallingServer hub = new FakeSignallingServer();

  @BeforeEach
  void needsWebRtc() {
    WebRtcAssumptions.assumeAvailable();
  }

  @Test
  void rx9125_linksOutliveSignalling() {
    try (RecordingPeer alice = new RecordingPeer(1, hub);
        RecordingPeer bob = new RecordingPeer(2, hub);
        RecordingPeer carol = new RecordingPeer(3, hub)) {
      alice.connect(bob);
      hub.setUp(false);
      HostileSignalsTest.exchange(alice, bob);
      hub.setUp(true);
      alice.connect(carol); // All peers have rejoined automatically.
      assertThat(alice.closed).isZero();
    }
  }

  @Test
  void ywebrtc43_severalSignallingServers() {
    FakeSignallingServer other = new FakeSignallingServer();
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub, other), WebRtcOptions.defaults());
        RecordingPeer bob = new RecordingPeer(2, List.of(other, hub), WebRtcOptions.defaults())) {
      hub.setUp(false);
      alice.connect(bob);
      HostileSignalsTest.exchange(alice, bob);
    }
  }

  /** Two ICE restart offers were delayed and arrive together. */
  @Test
  void simultaneousRestartOffers_areAnsweredInSequence() throws Exception {
    List<FakeSignallingServer.Message> delayed = new ArrayList<>();
    CountDownLatch answered = new CountDownLatch(1);
    hub.tamper(
        message -> {
          String kind = message.data().text("kind");
          int round = message.data().number("round");
          if (kind.equals("answer") && round == 3) {
            answered.countDown();
          }
          if (!kind.equals("offer") || round < 2 || round > 3) {
            return message;
          }
          delayed.add(message);
          if (round == 3) {
            delayed.forEach(pending -> hub.inject(pending.envelope(), pending.data()));
          }
          return FakeSignallingServer.Message.undeliverable();
        });
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), FAST_RESTART);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), FAST_RESTART)) {
      alice.connect(bob);
      alice.transport().pathLost(bob.id());
      assertThat(answered.await(30, TimeUnit.SECONDS)).as("the second is answered").isTrue();
      HostileSignalsTest.exchange(alice, bob);
      assertThat(alice.closed + bob.closed).isZero();
    }
  }

  /** The peer was killed without notice, so the answer comes from a new instance of the peer. */
  @Test
  void restartedPeer_isDetectedByItsAnswer() {
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), FAST_RESTART);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), FAST_RESTART)) {
      alice.connect(bob);
      hub.killNewest();
      try (RecordingPeer restarted = new RecordingPeer(2, List.of(hub), FAST_RESTART)) {
        alice.transport().pathLost(restarted.id());
        alice.await("the connection to close", () -> alice.closed == 1);
        assertThat(alice.reason).contains("restarted");
        assertThat(alice.faults).isEmpty();
      }
    }
  }

  /** The server restarts just as the offer arrives, so the offer is not delivered. */
  @Test
  void lostOffer_isRepeatedWhenPeerRejoins() {
    AtomicBoolean lost = new AtomicBoolean();
    hub.tamper(
        message -> {
          if (message.data().text("kind").equals("offer") && lost.compareAndSet(false, true)) {
            hub.setUp(false);
            hub.setUp(true);
            return FakeSignallingServer.Message.undeliverable();
          }
          return message;
        });
    try (RecordingPeer alice = new RecordingPeer(1, hub);
        RecordingPeer bob = new RecordingPeer(2, hub)) {
      alice.connect(bob);
      HostileSignalsTest.exchange(alice, bob);
      assertThat(lost).isTrue();
    }
  }

  /** The first server fails and loses the offer. Both peers stay connected to the second server. */
  @Test
  void offerLostWithItsServer_isRepeatedOnOtherServer() {
    FakeSignallingServer other = new FakeSignallingServer();
    hub.tamper(
        message -> {
          if (isKind(message, "offer")) {
            hub.setUp(false);
            return FakeSignallingServer.Message.undeliverable();
          }
          return message;
        });
    WebRtcOptions longTimeouts =
        WebRtcOptions.defaults()
            .withLimit(WebRtcOptions.Limit.ANSWER_MILLIS_MAX, 600_000)
            .withLimit(WebRtcOptions.Limit.SET_UP_MILLIS_MAX, 600_000);
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub, other), longTimeouts);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub, other), longTimeouts)) {
      awaitBothSeen(alice, bob, other);
      alice.connect(bob);
      HostileSignalsTest.exchange(alice, bob);
    }
  }

  /** The first server drops offers. */
  @Test
  void unansweredOffer_isRepeatedOnOtherServer() {
    FakeSignallingServer other = new FakeSignallingServer();
    hub.tamper(
        message ->
            isKind(message, "offer") ? FakeSignallingServer.Message.undeliverable() : message);
    WebRtcOptions shortTimeouts =
        WebRtcOptions.defaults()
            .withLimit(WebRtcOptions.Limit.ANSWER_MILLIS_MAX, 200)
            .withLimit(WebRtcOptions.Limit.SET_UP_MILLIS_MAX, 600_000);
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub, other), shortTimeouts);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub, other), shortTimeouts)) {
      awaitBothSeen(alice, bob, other);
      alice.connect(bob);
      HostileSignalsTest.exchange(alice, bob);
    }
  }

  /** Waits until the two peers have also discovered each other through the second server. */
  private static void awaitBothSeen(
      RecordingPeer alice, RecordingPeer bob, FakeSignallingServer other) {
    Topic topic = new Topic("seen by " + other);
    List<String> events = new ArrayList<>();
    var _ = bob.transport().discovery().orElseThrow().join(topic, listener(bob, List.of()));
    var _ = alice.transport().discovery().orElseThrow().join(topic, listener(alice, events));
    alice.await("found", () -> events.contains("found " + bob.id()));
  }

  private static boolean isKind(FakeSignallingServer.Message message, String kind) {
    return message.data().text("kind").equals(kind);
  }

  /**
   * The server still lists the old member id. The dial must use the most recent member id of the
   * peer.
   */
  @Test
  void rx5342_goneMembersDoNotBlock() {
    WebRtcOptions longTimeouts =
        WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.SET_UP_MILLIS_MAX, 600_000);
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), longTimeouts);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), longTimeouts)) {
      alice.connect(bob);
      alice.connections.get(0).close("again");
      bob.await("closed", () -> bob.closed == 1);
      alice.await("closed", () -> alice.closed == 1);
      hub.reconnectLeavingStaleMember();
      bob.connections.clear();
      alice.connect(bob);
      HostileSignalsTest.exchange(alice, bob);
    }
  }

  /**
   * Sends frames up to the maximum length, in 65 fragments from one side and in two from the other.
   */
  @Test
  void rx9125_largeMessage() {
    WebRtcOptions small =
        WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.MESSAGE_BYTES_MAX, 1_024);
    WebRtcOptions large =
        WebRtcOptions.defaults().withLimit(WebRtcOptions.Limit.MESSAGE_BYTES_MAX, 65_532);
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), small);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), large)) {
      Connection aliceSide = alice.connect(bob);
      Connection bobSide = bob.connections.get(0);
      for (int cut = 0; cut < 3; cut++) {
        byte[] frame = new byte[aliceSide.frameBytesMax() - cut];
        new Random(cut).nextBytes(frame);
        aliceSide.send(frame.clone());
        bobSide.send(frame.clone());
        int count = cut + 1;
        bob.await("a frame", () -> bob.frames.size() == count);
        alice.await("a frame back", () -> alice.frames.size() == count);
        assertThat(bob.frames.get(cut)).isEqualTo(frame);
        assertThat(alice.frames.get(cut)).isEqualTo(frame);
      }
    }
  }

  @Test
  void pathLost_connectionFindsNewPath() {
    try (RecordingPeer alice = new RecordingPeer(1, hub);
        RecordingPeer bob = new RecordingPeer(2, hub)) {
      alice.connect(bob);
      List<String> offers = new ArrayList<>();
      hub.tamper(
          message -> {
            synchronized (offers) {
              offers.add(message.data().text("kind"));
            }
            synchronized (bob) {
              bob.notifyAll();
            }
            return message;
          });
      alice.transport().pathLost(bob.id());
      bob.await("the answer to the second offer", () -> containsKind(offers, "answer"));
      HostileSignalsTest.exchange(alice, bob);
      assertThat(alice.closed).isZero();
      assertThat(bob.closed).isZero();
    }
  }

  @Test
  void lostRestartOffers_areRepeated() {
    WebRtcOptions shortTimeouts =
        WebRtcOptions.defaults()
            .withLimit(WebRtcOptions.Limit.SILENCE_MILLIS_MAX, 50)
            .withLimit(WebRtcOptions.Limit.RESTART_OFFER_MILLIS_FIRST, 50);
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), shortTimeouts);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), shortTimeouts)) {
      alice.connect(bob);
      List<String> offers = new ArrayList<>();
      hub.tamper(
          message -> {
            synchronized (offers) {
              offers.add(message.data().text("kind"));
              boolean isLost = isKind(message, "offer") && offers.indexOf("third") < 0;
              if (isLost && offers.stream().filter("offer"::equals).count() == 3) {
                offers.add("third");
              } else if (isLost) {
                return FakeSignallingServer.Message.undeliverable();
              }
            }
            synchronized (bob) {
              bob.notifyAll();
            }
            return message;
          });
      alice.transport().pathLost(bob.id());
      bob.await("the answer to the third offer", () -> containsKind(offers, "answer"));
      HostileSignalsTest.exchange(alice, bob);
      assertThat(alice.closed).isZero();
      assertThat(bob.closed).isZero();
      assertThat(alice.faults).isEmpty();
      assertThat(bob.faults).isEmpty();
    }
  }

  private static boolean containsKind(List<String> kinds, String kind) {
    synchronized (kinds) {
      return kinds.contains(kind);
    }
  }

  @Test
  void discovery_reportsJoiningAndLeavingPeers() {
    Topic topic = new Topic("hedge");
    List<String> events = new ArrayList<>();
    try (RecordingPeer alice = new RecordingPeer(1, hub)) {
      PeerDiscovery discovery = alice.transport().discovery().orElseThrow();
      PeerDiscovery.Gathering registration = discovery.join(topic, listener(alice, events));
      RecordingPeer bob = new RecordingPeer(2, hub);
      var _ = bob.transport().discovery().orElseThrow().join(topic, listener(bob, List.of()));
      alice.await("found", () -> events.contains("found " + bob.id()));
      bob.close();
      alice.await("lost", () -> events.contains("lost " + bob.id()));
      hub.setUp(false);
      alice.await("away", () -> events.contains("away"));
      hub.setUp(true);
      alice.await("back", () -> events.lastIndexOf("here") > events.indexOf("away"));
      registration.close();
    }
  }

  private static PeerDiscovery.Listener listener(RecordingPeer party, List<String> events) {
    return new PeerDiscovery.Listener() {
      private void note(String event) {
        synchronized (party) {
          if (events instanceof ArrayList) {
            events.add(event);
          }
          party.notifyAll();
        }
      }

      @Override
      public void found(PeerId peer, PeerAddress address) {
        note("found " + peer);
      }

      @Override
      public void lost(PeerId peer) {
        note("lost " + peer);
      }

      @Override
      public void reachable(boolean isReachable, String reason) {
        note(isReachable ? "here" : "away");
      }
    };
  }
}
