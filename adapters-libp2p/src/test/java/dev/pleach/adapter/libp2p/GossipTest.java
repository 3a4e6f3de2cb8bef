package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.gossip.GossipBroadcaster;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests gossip between transports on loopback, in cases that the broadcaster contract does not
 * cover.
 */
@Timeout(180)
@Tag("integration")
class GossipTest {
  private static final Libp2pOptions DEFAULTS = Libp2pOptions.defaults();
  private static final Topic TOPIC = new Topic("hedges");

  /** Records the messages that one node receives on the topic, as {@code peer: text}. */
  private static final class RecordingListener implements Broadcaster.Listener {
    final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    RecordingListener(TestNode node) {
      broadcaster(node).subscribe(TOPIC, this);
    }

    @Override
    public void message(PeerId from, byte[] message) {
      received.add(from + ": " + new String(message, StandardCharsets.UTF_8));
    }
  }

  private static Broadcaster broadcaster(TestNode node) {
    return node.transport.broadcaster().orElseThrow();
  }

  /**
   * Publishes the message until it is received, because newly connected peers do not yet know each
   * other's subscriptions.
   */
  private static void assertDelivered(TestNode from, String text, RecordingListener... listeners) {
    String expected = from.id() + ": " + text;
    await()
        .until(
            () -> {
              broadcaster(from).publish(TOPIC, text.getBytes(StandardCharsets.UTF_8));
              return Arrays.stream(listeners)
                  .allMatch(listener -> listener.received.contains(expected));
            });
  }

  @Test
  void relayedPeers_exchangeMessages_andGossipDoesNotKeepRelayLinkOpen() throws Exception {
    try (TestNode relay = TestNode.started(1, DEFAULTS.asRelay());
        TestNode bob = TestNode.listening(2, DEFAULTS, relay.address().text() + "/p2p-circuit");
        TestNode alice = TestNode.started(3)) {
      RecordingListener atBob = new RecordingListener(bob);
      RecordingListener atAlice = new RecordingListener(alice);
      await().until(bob.host::isReserved);
      TestNode.RecordedConnection connection = alice.dial(bob);
      assertThat(alice.host.link(bob.id()).orElseThrow().isRelayed()).isTrue();
      assertDelivered(alice, "hello", atBob);
      assertDelivered(bob, "hello to you", atAlice);
      connection.connection.close("enough");
      await().until(() -> alice.host.connections() == 0); // Includes the connection to the relay.
    }
  }

  @Test
  void peersConnectedOnlyToTheirRelay_exchangeMessages() throws Exception {
    try (TestNode relay = TestNode.started(1, DEFAULTS.asRelay());
        TestNode bob = TestNode.listening(2, DEFAULTS, relay.address().text() + "/p2p-circuit");
        TestNode alice = TestNode.listening(3, DEFAULTS, relay.address().text() + "/p2p-circuit")) {
      RecordingListener atBob = new RecordingListener(bob);
      RecordingListener atAlice = new RecordingListener(alice);
      assertDelivered(alice, "who is here?", atBob);
      assertDelivered(bob, "I am", atAlice);
      assertThat(alice.host.link(bob.id())).isEmpty();
    }
  }

  @Test
  void peerWithGossipDisabled_doesNotAffectOtherPeers() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode silent = TestNode.started(2, DEFAULTS.withoutGossip());
        TestNode bob = TestNode.started(3)) {
      assertThat(silent.transport.broadcaster()).isEmpty();
      RecordingListener listener = new RecordingListener(bob);
      silent.dial(alice);
      alice.dial(bob);
      assertDelivered(alice, "hello", listener);
      assertThat(alice.host.identified(silent.id()).orElseThrow().protocols())
          .doesNotContainAnyElementsOf(GossipBroadcaster.PROTOCOLS);
      assertThat(alice.faults).isEmpty();
    }
  }

  /** A subscriber that does not read loses messages, but no other subscriber does. */
  @Test
  void peerThatStopsReading_doesNotBlockOtherPeers() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2);
        TestNode stalledPeer = rawNode()) {
      RecordingListener listener = new RecordingListener(bob);
      alice.dial(bob);
      StreamRecorder stopped = new StreamRecorder();
      stopped.consumes = false;
      stalledPeer.host.registerProtocol(
          link ->
              new dev.pleach.adapter.libp2p.internal.stream.StreamProtocol(
                  GossipBroadcaster.PROTOCOLS.get(0), 1, 0, stopped::silent));
      Link link = link(stalledPeer, alice);
      sendOnGossipStream(
          link,
          Varint.prefixed(new byte[] {0x0a, 0x0a, 8, 1, 0x12, 6, 'h', 'e', 'd', 'g', 'e', 's'}));
      byte[] large = new byte[Broadcaster.MESSAGE_BYTES_MAX];
      await()
          .until(
              () -> {
                broadcaster(alice).publish(TOPIC, large);
                return stopped.received.size() > 200_000;
              });
      for (int i = 0; i < 300; i++) {
        broadcaster(alice).publish(TOPIC, large);
        TestNode.await(listener.received);
      }
      assertDelivered(alice, "still here", listener);
      assertThat(TestNode.get(stalledPeer.ping(alice.id()))).isPositive();
    }
  }

  @Test
  void invalidRpc_failsOnlyTheStream() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode mallory = rawNode()) {
      Link link = link(mallory, alice);
      StreamRecorder stream = sendOnGossipStream(link, Varint.prefixed(new byte[] {0x0b, 0x0c}));
      assertThat(TestNode.await(alice.faultQueue)).contains("protobuf group");
      await().until(() -> stream.ended.isPresent());
      assertThat(TestNode.get(mallory.ping(alice.id()))).isPositive();
    }
  }

  /**
   * Creates a node that uses only its switch, so that a test can send arbitrary bytes on streams.
   */
  private static TestNode rawNode() {
    TestNode node = new TestNode(66, DEFAULTS.withoutGossip());
    node.host.start(
        new Switch.Listener() {
          @Override
          public void onLinkOpened(Link link) {}

          @Override
          public void onLinkClosed(Link link, String reason) {}
        });
    return node;
  }

  private static Link link(TestNode from, TestNode to) throws Exception {
    return TestNode.get(from.host.dial(Multiaddr.parse(to.address().text()), Optional.of(to.id())));
  }

  private static StreamRecorder sendOnGossipStream(Link link, byte[] bytes) {
    StreamRecorder stream = new StreamRecorder();
    link.execute(
        () ->
            link.open(
                GossipBroadcaster.PROTOCOLS,
                false,
                opened -> stream.sendAndStayOpen(opened, bytes)));
    return stream;
  }
}
