package dev.pleach.adapter.libp2p;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Route;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests how peers reach a peer that cannot be dialled directly through a relay. All nodes use
 * loopback.
 */
@Timeout(180)
@Tag("integration")
class RelayTest {
  private static final Libp2pOptions USUAL = Libp2pOptions.defaults();

  /** The id of a peer that does not exist. */
  private static final String GONE = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";

  private static Node relay(Libp2pOptions options) {
    return Node.started(1, options.asRelay());
  }

  /** Starts a node that listens only on the relay. */
  private static Node hidden(int seed, Node relay) {
    Node node = Node.listening(seed, USUAL, relay.address().text() + "/p2p-circuit");
    await()
        .until(
            () ->
                node.host.isReserved()
                    || node.faults.stream().anyMatch(line -> line.startsWith("not reachable")));
    return node;
  }

  @Test
  void hiddenPeer_isReachedThroughTheRelay_andProvesItself() throws Exception {
    try (Node relay = relay(USUAL);
        Node bob = hidden(2, relay);
        Node alice = Node.started(3)) {
      assertThat(bob.address().text())
          .isEqualTo(relay.address().text() + "/p2p-circuit/p2p/" + bob.id());
      Node.Heard atAlice = alice.dial(bob);
      Node.Heard atBob = Node.await(bob.connected);
      assertThat(atAlice.connection.remote()).isEqualTo(bob.id());
      assertThat(atBob.connection.remote()).isEqualTo(alice.id());
      assertThat(atAlice.connection.route()).isEqualTo(Route.RELAYED);
      assertThat(atBob.connection.route()).isEqualTo(Route.RELAYED);
      for (int i = 0; i < 128; i++) { // 8 MiB in each direction.
        byte[] frame = new byte[65_533];
        Arrays.fill(frame, (byte) i);
        atAlice.connection.send(frame.clone());
        atBob.connection.send(frame.clone());
        assertThat(atBob.nextFrame()).isEqualTo(frame);
        assertThat(atAlice.nextFrame()).isEqualTo(frame);
      }
      assertThat(relay.connected).describedAs("no node has dialled the relay as a peer").isEmpty();
      atAlice.connection.close("enough");
      Node.await(atBob.closed);
      assertThat(Node.get(alice.transport.dial(bob.address()))).isEqualTo(bob.id());
      Node.await(alice.connected).connection.close("enough");
      await().until(() -> alice.host.connections() == 0); // Includes the connection to the relay.
      assertThat(bob.host.isReserved()).isTrue();
    }
  }

  /** T2 across a relay: the relay buffers no more than the flow control windows. */
  @Test
  void receiverThatStops_stopsTheSender() throws Exception {
    try (Node relay = relay(USUAL);
        Node bob = hidden(2, relay);
        Node alice = Node.started(3)) {
      bob.consumes = false;
      Node.Heard atAlice = alice.dial(bob);
      Node.Heard atBob = Node.await(bob.connected);
      int sent = 1;
      while (atAlice.connection.send(new byte[60_000])) {
        sent++;
      }
      for (int i = 0; i < 4; i++) {
        atBob.nextFrame();
      }
      assertThat(atAlice.writable).isEmpty();
      bob.consumes = true;
      atBob.connection.consumed(4 * 60_000);
      for (int i = 4; i < sent; i++) {
        atBob.nextFrame();
      }
      Node.await(atAlice.writable);
    }
  }

  @Test
  void peerThatIsNotAtItsAddress_isFoundAtTheRelay() throws Exception {
    try (Node relay = relay(USUAL);
        Node bob = hidden(2, relay);
        Node alice = hidden(3, relay)) {
      String gone;
      try (Node other = Node.started(4)) {
        gone = other.address().text().replaceAll("/p2p/.*", "/p2p/" + bob.id());
      }
      assertThat(Node.get(alice.transport.dial(new PeerAddress(gone)))).isEqualTo(bob.id());
      String nobody = gone.replace(bob.id().toString(), GONE);
      assertThatThrownBy(() -> Node.get(alice.transport.dial(new PeerAddress(nobody))))
          .hasMessageContaining("cannot dial " + nobody + ": Connection refused");
    }
  }

  @Test
  void relay_isAPeerToo_forWhoeverDialsIt() throws Exception {
    try (Node relay = relay(USUAL);
        Node bob = hidden(2, relay)) {
      assertThat(bob.connected).isEmpty();
      bob.dial(relay).connection.send(new byte[] {7});
      assertThat(Node.await(relay.connected).nextFrame()).containsExactly(7);
      assertThat(relay.host.connections()).isEqualTo(1);
    }
  }

  @Test
  void peerWithoutAReservation_isNotReached() throws Exception {
    try (Node relay = relay(USUAL);
        Node bob = Node.started(2);
        Node alice = Node.started(3)) {
      PeerAddress address =
          new PeerAddress(relay.address().text() + "/p2p-circuit/p2p/" + bob.id());
      assertThatThrownBy(() -> Node.get(alice.transport.dial(address)))
          .hasMessageContaining(address.text())
          .hasMessageContaining("the peer has no reservation at the relay");
    }
  }

  @Test
  void peerThatIsNoRelay_isNamedOnce() throws Exception {
    try (Node noRelay = Node.started(1);
        Node bob = hidden(2, noRelay)) {
      assertThat(bob.faults.toString())
          .contains("not reachable through the relay " + noRelay.address().text())
          .contains("the peer is not a relay; start a Pleach node with --relay to make it one");
      assertThat(bob.host.isReserved()).isFalse();
    }
  }

  @Test
  void relayThatComesBack_isUsedAgain() throws Exception {
    Node relay = relay(USUAL);
    String socket = relay.address().text().replaceAll("/p2p/.*", "");
    try (Node bob = hidden(2, relay);
        Node alice = Node.started(3)) {
      relay.close();
      await().until(() -> !bob.host.isReserved());
      try (Node again = Node.listening(1, USUAL.asRelay(), socket)) {
        assertThat(again.address()).isEqualTo(relay.address());
        await().until(bob.host::isReserved);
        assertThat(Node.get(alice.transport.dial(bob.address()))).isEqualTo(bob.id());
      }
    }
  }

  /**
   * An unused connection to a relay is closed, and a dial may need the connection at exactly that
   * moment.
   */
  @Test
  void relayThatWeLeave_isDialledAgainForWhoeverNeedsIt() throws Exception {
    try (Node relay = relay(USUAL);
        Node bob = hidden(2, relay);
        Node alice = Node.started(3)) {
      alice.dial(bob).connection.close("enough");
      Link toRelay = alice.host.link(relay.id()).orElseThrow();
      CountDownLatch dialled = new CountDownLatch(1);
      toRelay.execute(
          () -> assertThat(Uninterruptibles.awaitUninterruptibly(dialled, 30, SECONDS)).isTrue());
      toRelay.close("nobody needs it");
      CompletionStage<PeerId> again = alice.transport.dial(bob.address());
      dialled.countDown();
      assertThat(Node.get(again)).isEqualTo(bob.id());
    }
  }

  // ---- limits

  @Test
  void reservations_upToTheirMaximum() throws Exception {
    for (Limit limit :
        new Limit[] {Limit.RELAY_RESERVATIONS_MAX, Limit.RELAY_RESERVATIONS_PER_IP_MAX}) {
      try (Node relay = relay(USUAL.withLimit(limit, 2));
          Node first = hidden(2, relay);
          Node second = hidden(3, relay);
          Node third = hidden(4, relay)) {
        assertThat(first.host.isReserved() && second.host.isReserved()).isTrue();
        assertThat(third.host.isReserved()).isFalse();
        assertThat(third.faults.toString()).contains("the relay accepts no more reservations");
      }
    }
  }

  @Test
  void connectionsOfOnePeer_upToTheirMaximum() throws Exception {
    List<Node> diallers = new ArrayList<>();
    try (Node relay = relay(USUAL.withLimit(Limit.RELAYED_PER_PEER_MAX, 2));
        Node bob = hidden(2, relay)) {
      for (int i = 0; i < 3; i++) {
        diallers.add(Node.started(3 + i));
      }
      Node.Heard first = diallers.get(0).dial(bob);
      diallers.get(1).dial(bob);
      assertThatThrownBy(() -> Node.get(diallers.get(2).transport.dial(bob.address())))
          .hasMessageContaining("the relay has too many connections");
      first.connection.close("enough");
      await().until(() -> reaches(diallers.get(2), bob));
    } finally {
      diallers.forEach(Node::close);
    }
  }

  private static boolean reaches(Node from, Node to) {
    try {
      return Node.get(from.transport.dial(to.address())).equals(to.id());
    } catch (Exception notYet) {
      return false;
    }
  }

  @Test
  void bytesOfOneConnection_upToTheirMaximum() throws Exception {
    try (Node relay = relay(USUAL.withLimit(Limit.RELAYED_BYTES_MAX, 100_000));
        Node bob = hidden(2, relay);
        Node alice = Node.started(3)) {
      Node.Heard atAlice = alice.dial(bob);
      atAlice.connection.send(new byte[60_000]);
      Node.Heard atBob = Node.await(bob.connected);
      assertThat(atBob.nextFrame()).hasSize(60_000);
      atAlice.connection.send(new byte[60_000]);
      Node.await(atAlice.closed);
      Node.await(atBob.closed);
      assertThat(atBob.frames).isEmpty();
      assertThat(Node.get(alice.transport.dial(bob.address()))).isEqualTo(bob.id());
    }
  }

  @Test
  void timeOfOneConnection_upToItsMaximum() throws Exception {
    try (Node relay = relay(USUAL.withLimit(Limit.RELAYED_SECONDS_MAX, 1));
        Node bob = hidden(2, relay);
        Node alice = Node.started(3)) {
      Node.await(alice.dial(bob).closed);
      assertThat(bob.host.isReserved()).isTrue();
    }
  }
}
