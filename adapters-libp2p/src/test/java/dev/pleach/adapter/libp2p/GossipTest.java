package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.gossip.Gossip;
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
  private static final Libp2pOptions USUAL = Libp2pOptions.defaults();
  private static final Topic TOPIC = new Topic("hedges");

  /** Records the messages that one node receives on the topic, as {@code peer: text}. */
  private static final class Ear implements Broadcaster.Listener {
    final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

    Ear(Node node) {
      broadcaster(node).subscribe(TOPIC, this);
    }

    @Override
    public void message(PeerId from, byte[] message) {
      heard.add(from + ": " + new String(message, StandardCharsets.UTF_8));
    }
  }

  private static Broadcaster broadcaster(Node node) {
    return node.transport.broadcaster().orElseThrow();
  }

  /**
   * Publishes the message until it is received, because newly connected peers do not yet know each
   * other's subscriptions.
   */
  private static void assertHeard(Node from, String text, Ear... ears) {
    String expected = from.id() + ": " + text;
    await()
        .until(
            () -> {
              broadcaster(from).publish(TOPIC, text.getBytes(StandardCharsets.UTF_8));
              return Arrays.stream(ears).allMatch(ear -> ear.heard.contains(expected));
            });
  }

  @Test
  void peersConnectedByARelay_hearEachOther_andDoNotHoldIt() throws Exception {
    try (Node relay = Node.started(1, USUAL.asRelay());
        Node bob = Node.listening(2, USUAL, relay.address().text() + "/p2p-circuit");
        Node alice = Node.started(3)) {
      Ear atBob = new Ear(bob);
      Ear atAlice = new Ear(alice);
      await().until(bob.host::isReserved);
      Node.Heard connection = alice.dial(bob);
      assertThat(alice.host.link(bob.id()).orElseThrow().isRelayed()).isTrue();
      assertHeard(alice, "hello", atBob);
      assertHeard(bob, "hello to you", atAlice);
      connection.connection.close("enough");
      await().until(() -> alice.host.connections() == 0); // Includes the connection to the relay.
    }
  }

  @Test
  void peersThatKnowNothingButTheirRelay_hearEachOther() throws Exception {
    try (Node relay = Node.started(1, USUAL.asRelay());
        Node bob = Node.listening(2, USUAL, relay.address().text() + "/p2p-circuit");
        Node alice = Node.listening(3, USUAL, relay.address().text() + "/p2p-circuit")) {
      Ear atBob = new Ear(bob);
      Ear atAlice = new Ear(alice);
      assertHeard(alice, "who is here?", atBob);
      assertHeard(bob, "I am", atAlice);
      assertThat(alice.host.link(bob.id())).isEmpty();
    }
  }

  @Test
  void gossipIsOff_otherSideGoesOnWithout() throws Exception {
    try (Node alice = Node.started(1);
        Node silent = Node.started(2, USUAL.withoutGossip());
        Node bob = Node.started(3)) {
      assertThat(silent.transport.broadcaster()).isEmpty();
      Ear ear = new Ear(bob);
      silent.dial(alice);
      alice.dial(bob);
      assertHeard(alice, "hello", ear);
      assertThat(alice.host.identified(silent.id()).orElseThrow().protocols())
          .doesNotContainAnyElementsOf(Gossip.PROTOCOLS);
      assertThat(alice.faults).isEmpty();
    }
  }

  /** A subscriber that does not read loses messages, but no other subscriber does. */
  @Test
  void peerThatStopsReading_isNotWaitedFor() throws Exception {
    try (Node alice = Node.started(1);
        Node bob = Node.started(2);
        Node deaf = stranger()) {
      Ear ear = new Ear(bob);
      alice.dial(bob);
      Collector stopped = new Collector();
      stopped.consumes = false;
      deaf.host.answer(
          link ->
              new dev.pleach.adapter.libp2p.internal.stream.StreamProtocol(
                  Gossip.PROTOCOLS.get(0), 1, 0, stopped::silent));
      Link link = link(deaf, alice);
      say(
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
        Node.await(ear.heard);
      }
      assertHeard(alice, "still here", ear);
      assertThat(Node.get(deaf.ping(alice.id()))).isPositive();
    }
  }

  @Test
  void bytesThatAreNoGossip_endTheStreamAlone() throws Exception {
    try (Node alice = Node.started(1);
        Node mallory = stranger()) {
      Link link = link(mallory, alice);
      Collector stream = say(link, Varint.prefixed(new byte[] {0x0b, 0x0c}));
      assertThat(Node.await(alice.faultQueue)).contains("protobuf group");
      await().until(() -> stream.ended.isPresent());
      assertThat(Node.get(mallory.ping(alice.id()))).isPositive();
    }
  }

  /**
   * Creates a node that uses only its switch, so that a test can send arbitrary bytes on streams.
   */
  private static Node stranger() {
    Node stranger = new Node(66, USUAL.withoutGossip());
    stranger.host.start(
        new Switch.Listener() {
          @Override
          public void linked(Link link) {}

          @Override
          public void unlinked(Link link, String reason) {}
        });
    return stranger;
  }

  private static Link link(Node from, Node to) throws Exception {
    return Node.get(from.host.dial(Multiaddr.parse(to.address().text()), Optional.of(to.id())));
  }

  private static Collector say(Link link, byte[] bytes) {
    Collector stream = new Collector();
    link.execute(() -> link.open(Gossip.PROTOCOLS, false, opened -> stream.holding(opened, bytes)));
    return stream;
  }
}
