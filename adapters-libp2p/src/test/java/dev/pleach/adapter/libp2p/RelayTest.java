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
import dev.pleach.port.RelayAddress;
import dev.pleach.port.Route;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how peers reach a peer that cannot be dialled directly through a relay. All nodes use
 * loopback.
 */
@Timeout(180)
@Tag("integration")
class RelayTest {
  private static final Libp2pOptions DEFAULTS = Libp2pOptions.defaults();

  /** The id of a peer that does not exist. */
  private static final String UNKNOWN_PEER = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";

  private static TestNode relay(Libp2pOptions options) {
    return TestNode.started(1, options.asRelay());
  }

  /** Starts a node that listens only on the relay. */
  private static TestNode startBehindRelay(int seed, TestNode relay) {
    TestNode node = TestNode.listening(seed, DEFAULTS, relay.address().text() + "/p2p-circuit");
    await()
        .until(
            () ->
                node.host.isReserved()
                    || node.faults.stream().anyMatch(line -> line.startsWith("not reachable")));
    return node;
  }

  @Test
  void peerBehindRelay_isReachedAndAuthenticated() throws Exception {
    try (TestNode relay = relay(DEFAULTS);
        TestNode bob = startBehindRelay(2, relay);
        TestNode alice = TestNode.started(3)) {
      assertThat(bob.address().text())
          .isEqualTo(relay.address().text() + "/p2p-circuit/p2p/" + bob.id());
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      TestNode.RecordedConnection atBob = TestNode.await(bob.connected);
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
      TestNode.await(atBob.closed);
      assertThat(TestNode.get(alice.transport.dial(bob.address()))).isEqualTo(bob.id());
      TestNode.await(alice.connected).connection.close("enough");
      await().until(() -> alice.host.connections() == 0); // Includes the connection to the relay.
      assertThat(bob.host.isReserved()).isTrue();
    }
  }

  /** T2 across a relay: the relay buffers no more than the flow control windows. */
  @Test
  void receiverThatDoesNotConsume_blocksTheSender() throws Exception {
    try (TestNode relay = relay(DEFAULTS);
        TestNode bob = startBehindRelay(2, relay);
        TestNode alice = TestNode.started(3)) {
      bob.consumes = false;
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      TestNode.RecordedConnection atBob = TestNode.await(bob.connected);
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
      TestNode.await(atAlice.writable);
    }
  }

  @Test
  void dial_directAddressFails_fallsBackToRelay() throws Exception {
    try (TestNode relay = relay(DEFAULTS);
        TestNode bob = startBehindRelay(2, relay);
        TestNode alice = startBehindRelay(3, relay)) {
      String staleAddress;
      try (TestNode other = TestNode.started(4)) {
        staleAddress = other.address().text().replaceAll("/p2p/.*", "/p2p/" + bob.id());
      }
      assertThat(TestNode.get(alice.transport.dial(new PeerAddress(staleAddress))))
          .isEqualTo(bob.id());
      String unknownPeerAddress = staleAddress.replace(bob.id().toString(), UNKNOWN_PEER);
      assertThatThrownBy(
              () -> TestNode.get(alice.transport.dial(new PeerAddress(unknownPeerAddress))))
          .hasMessageContaining("cannot dial " + unknownPeerAddress + ": Connection refused");
    }
  }

  @Test
  void dial_relayItself_opensSyncConnection() throws Exception {
    try (TestNode relay = relay(DEFAULTS);
        TestNode bob = startBehindRelay(2, relay)) {
      assertThat(bob.connected).isEmpty();
      bob.dial(relay).connection.send(new byte[] {7});
      assertThat(TestNode.await(relay.connected).nextFrame()).containsExactly(7);
      assertThat(relay.host.connections()).isEqualTo(1);
    }
  }

  @Test
  void peerWithoutAReservation_isNotReached() throws Exception {
    try (TestNode relay = relay(DEFAULTS);
        TestNode bob = TestNode.started(2);
        TestNode alice = TestNode.started(3)) {
      PeerAddress address =
          new PeerAddress(relay.address().text() + "/p2p-circuit/p2p/" + bob.id());
      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(address)))
          .hasMessageContaining(address.text())
          .hasMessageContaining("the peer has no reservation at the relay");
    }
  }

  @Test
  void listen_onPeerThatIsNotARelay_logsReason() throws Exception {
    try (TestNode noRelay = TestNode.started(1);
        TestNode bob = startBehindRelay(2, noRelay)) {
      assertThat(bob.faults.toString())
          .contains("not reachable through the relay " + noRelay.address().text())
          .contains("the peer is not a relay; start a Pleach node with --relay to make it one");
      assertThat(bob.host.isReserved()).isFalse();
    }
  }

  @Test
  void restartedRelay_isUsedAgain() throws Exception {
    TestNode relay = relay(DEFAULTS);
    String socket = relay.address().text().replaceAll("/p2p/.*", "");
    try (TestNode bob = startBehindRelay(2, relay);
        TestNode alice = TestNode.started(3)) {
      relay.close();
      await().until(() -> !bob.host.isReserved());
      try (TestNode again = TestNode.listening(1, DEFAULTS.asRelay(), socket)) {
        assertThat(again.address()).isEqualTo(relay.address());
        await().until(bob.host::isReserved);
        assertThat(TestNode.get(alice.transport.dial(bob.address()))).isEqualTo(bob.id());
      }
    }
  }

  /**
   * An unused connection to a relay is closed, and a dial may need the connection at exactly that
   * moment.
   */
  @Test
  void dial_whileRelayLinkIsClosing_redialsRelay() throws Exception {
    try (TestNode relay = relay(DEFAULTS);
        TestNode bob = startBehindRelay(2, relay);
        TestNode alice = TestNode.started(3)) {
      alice.dial(bob).connection.close("enough");
      Link toRelay = alice.host.link(relay.id()).orElseThrow();
      CountDownLatch dialled = new CountDownLatch(1);
      toRelay.execute(
          () -> assertThat(Uninterruptibles.awaitUninterruptibly(dialled, 30, SECONDS)).isTrue());
      toRelay.close("nobody needs it");
      CompletionStage<PeerId> again = alice.transport.dial(bob.address());
      dialled.countDown();
      assertThat(TestNode.get(again)).isEqualTo(bob.id());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/p2p-circuit",
        "/p2p/ID/p2p-circuit",
        "/p2p-circuit/ip4/127.0.0.1/tcp/0/ws",
        "ADDRESS/p2p-circuit/ip4/127.0.0.1/tcp/0"
      })
  void dial_eachCircuitForm_findsTheRelayOfTheTarget(String form) throws Exception {
    try (TestNode relay = relay(DEFAULTS);
        TestNode otherRelay = TestNode.started(4, DEFAULTS.asRelay());
        TestNode bob = startBehindRelay(2, relay);
        TestNode alice = startBehindRelay(3, otherRelay)) {
      alice.dial(relay);
      await().until(() -> alice.host.connectedRelays().contains(relay.id()));
      String prefix =
          form.replace("ID", relay.id().toString()).replace("ADDRESS", relay.address().text());
      PeerAddress address = new PeerAddress(prefix + "/p2p/" + bob.id());

      assertThat(alice.transport.canDial(address)).isTrue();
      assertThat(TestNode.get(alice.transport.dial(address))).isEqualTo(bob.id());
      assertThat(TestNode.await(bob.connected).connection.route()).isEqualTo(Route.RELAYED);
    }
  }

  @Test
  void dial_anyRelayWithoutARelay_namesTheRemedy() {
    try (TestNode alice = TestNode.started(3)) {
      PeerAddress address = new PeerAddress("/p2p-circuit/p2p/" + UNKNOWN_PEER);

      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(address)))
          .hasMessageContaining("put the full address of a relay before /p2p-circuit");
      assertThat(alice.transport.canDial(new PeerAddress(address.text().repeat(2)))).isFalse();
    }
  }

  @Test
  void listen_atThreeRelays_isReachableThroughEach() throws Exception {
    try (TestNode first = relay(DEFAULTS);
        TestNode second = TestNode.started(2, DEFAULTS.asRelay());
        TestNode third = TestNode.started(3, DEFAULTS.asRelay());
        TestNode bob =
            TestNode.listening(
                4,
                DEFAULTS,
                Stream.of(first, second, third)
                    .map(relay -> relay.address().text() + "/p2p-circuit")
                    .toArray(String[]::new))) {
      assertThat(bob.transport.listenAddresses()).hasSize(3);
      int seed = 5;
      for (PeerAddress address : bob.transport.listenAddresses()) {
        try (TestNode alice = TestNode.started(seed++)) {
          await()
              .ignoreExceptions()
              .until(() -> TestNode.get(alice.transport.dial(address)).equals(bob.id()));
        }
      }
    }
  }

  @Test
  void setOnline_offAndOn_closesTheLinkToTheRelayAndReservesAgain() {
    try (TestNode relay = relay(DEFAULTS);
        TestNode bob = startBehindRelay(2, relay);
        TestNode alice = TestNode.started(3)) {
      bob.transport.setOnline(false);
      await().until(() -> bob.host.connections() == 0);
      CompletableFuture<Boolean> periodic = new CompletableFuture<>();
      CompletableFuture<Boolean> later = new CompletableFuture<>();
      bob.host.schedulePeriodic(0, () -> periodic.complete(true));
      bob.host.schedule(1, () -> later.complete(true));
      await().until(later::isDone);
      assertThatThrownBy(() -> bob.dial(alice)).hasMessageContaining("this node is offline");
      assertThat(periodic).isNotDone();

      bob.transport.setOnline(true);

      await().until(() -> periodic.isDone() && canDial(alice, bob));
    }
  }

  // ---- limits

  @Test
  void reservation_aboveLimit_isRefused() throws Exception {
    for (Limit limit :
        new Limit[] {Limit.RELAY_RESERVATIONS_MAX, Limit.RELAY_RESERVATIONS_PER_IP_MAX}) {
      try (TestNode relay = relay(DEFAULTS.withLimit(limit, 2));
          TestNode first = startBehindRelay(2, relay);
          TestNode second = startBehindRelay(3, relay);
          TestNode third = startBehindRelay(4, relay)) {
        assertThat(first.host.isReserved() && second.host.isReserved()).isTrue();
        assertThat(third.host.isReserved()).isFalse();
        assertThat(third.faults.toString()).contains("the relay accepts no more reservations");
      }
    }
  }

  @Test
  void relayedConnection_abovePerPeerLimit_isRefused() throws Exception {
    List<TestNode> diallers = new ArrayList<>();
    try (TestNode relay = relay(DEFAULTS.withLimit(Limit.RELAYED_PER_PEER_MAX, 2));
        TestNode bob = startBehindRelay(2, relay)) {
      for (int i = 0; i < 3; i++) {
        diallers.add(TestNode.started(3 + i));
      }
      TestNode.RecordedConnection first = diallers.get(0).dial(bob);
      diallers.get(1).dial(bob);
      assertThatThrownBy(() -> TestNode.get(diallers.get(2).transport.dial(bob.address())))
          .hasMessageContaining("the relay has too many connections");
      first.connection.close("enough");
      await().until(() -> canDial(diallers.get(2), bob));
    } finally {
      diallers.forEach(TestNode::close);
    }
  }

  private static boolean canDial(TestNode from, TestNode to) {
    try {
      return TestNode.get(from.transport.dial(to.address())).equals(to.id());
    } catch (Exception notYet) {
      return false;
    }
  }

  @Test
  void relayedConnection_aboveByteLimit_isClosed() throws Exception {
    try (TestNode relay = relay(DEFAULTS.withLimit(Limit.RELAYED_BYTES_MAX, 100_000));
        TestNode bob = startBehindRelay(2, relay);
        TestNode alice = TestNode.started(3)) {
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      atAlice.connection.send(new byte[60_000]);
      TestNode.RecordedConnection atBob = TestNode.await(bob.connected);
      assertThat(atBob.nextFrame()).hasSize(60_000);
      atAlice.connection.send(new byte[60_000]);
      TestNode.await(atAlice.closed);
      TestNode.await(atBob.closed);
      assertThat(atBob.frames).isEmpty();
      assertThat(TestNode.get(alice.transport.dial(bob.address()))).isEqualTo(bob.id());
    }
  }

  @Test
  void relayedConnection_aboveTimeLimit_isClosed() throws Exception {
    try (TestNode relay = relay(DEFAULTS.withLimit(Limit.RELAYED_SECONDS_MAX, 1));
        TestNode bob = startBehindRelay(2, relay);
        TestNode alice = TestNode.started(3)) {
      TestNode.await(alice.dial(bob).closed);
      assertThat(bob.host.isReserved()).isTrue();
    }
  }

  @Test
  void restrictedRelay_acceptsReservationsOnlyWithAToken() throws Exception {
    String token = "0123456789abcdef0123";
    try (TestNode relay = relay(DEFAULTS.withRelayTokens("an-earlier-token-of-the-relay", token));
        TestNode bob = startBehindRelay(2, relay);
        TestNode alice = TestNode.started(3)) {
      assertThat(bob.faults).anyMatch(line -> line.contains("token is missing or wrong"));
      alice.transport.setRelays(
          List.of(new RelayAddress(relay.address(), Optional.of(token + "4"))));
      await()
          .until(
              () ->
                  alice.faults.stream()
                      .anyMatch(line -> line.contains("token is missing or wrong")));
      assertThat(bob.host.isReserved() || alice.host.isReserved()).isFalse();

      bob.transport.setRelays(List.of(new RelayAddress(relay.address(), Optional.of(token))));

      await().until(bob.host::isReserved);
      assertThat(alice.dial(bob).connection.remote()).isEqualTo(bob.id());
    }
  }
}
