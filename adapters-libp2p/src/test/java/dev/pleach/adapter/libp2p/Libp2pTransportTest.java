package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.gossip.GossipBroadcaster;
import dev.pleach.adapter.libp2p.internal.host.SyncStream;
import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.identify.Ping;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests dialling, frame exchange and shutdown between two libp2p transports on loopback. */
@Timeout(120)
@Tag("integration")
class Libp2pTransportTest {
  private static final Libp2pOptions LOOPBACK =
      Libp2pOptions.defaults().withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0"));

  @Test
  @Tag("smoke")
  void frames_arriveIntactAndInOrder_inBothDirections() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      TestNode.RecordedConnection atBob = TestNode.await(bob.connected);
      assertThat(atAlice.connection.remote()).isEqualTo(bob.id());
      assertThat(atBob.connection.remote()).isEqualTo(alice.id());
      assertThat(atAlice.connection.isDialler()).isTrue();
      assertThat(atBob.connection.isDialler()).isFalse();
      Random random = new Random(3);
      for (int size : new int[] {1, 2, 127, 128, 16_383, 16_384, 65_532, 65_533}) {
        byte[] frame = new byte[size];
        random.nextBytes(frame);
        atAlice.connection.send(frame.clone());
        atBob.connection.send(frame.clone());
        assertThat(atBob.nextFrame()).isEqualTo(frame);
        assertThat(atAlice.nextFrame()).isEqualTo(frame);
      }
    }
  }

  @Test
  void send_emptyOrOversizedFrame_throws() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      assertThat(atAlice.connection.frameBytesMax()).isEqualTo(65_533);
      for (int size : new int[] {0, 65_534}) {
        assertThatThrownBy(() -> atAlice.connection.send(new byte[size]))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessage("a frame has 1 to 65533 bytes, got " + size);
      }
    }
  }

  /** Sends 16 MiB in both directions at the same time, and respects backpressure. */
  @Test
  void bulkTransfer_worksInBothDirections() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      TestNode.RecordedConnection atBob = TestNode.await(bob.connected);
      Thread forward = new Thread(() -> sendBulk(atAlice, 256));
      Thread reverse = new Thread(() -> sendBulk(atBob, 256));
      forward.start();
      reverse.start();
      expectBulk(atBob, 256);
      expectBulk(atAlice, 256);
      forward.join();
      reverse.join();
    }
  }

  private static void sendBulk(TestNode.RecordedConnection from, int frames) {
    try {
      for (int i = 0; i < frames; i++) {
        byte[] frame = new byte[65_533];
        Arrays.fill(frame, (byte) i);
        if (!from.connection.send(frame)) {
          TestNode.await(from.writable);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void expectBulk(TestNode.RecordedConnection receiver, int frames)
      throws InterruptedException {
    for (int i = 0; i < frames; i++) {
      byte[] frame = receiver.nextFrame();
      assertThat(frame).hasSize(65_533);
      assertThat(frame[65_532]).isEqualTo((byte) i);
    }
  }

  /** A receiver that consumes nothing blocks the sender, and unblocks the sender by consuming. */
  @Test
  void receiverThatDoesNotConsume_blocksTheSender() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      bob.consumes = false;
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      TestNode.RecordedConnection atBob = TestNode.await(bob.connected);
      int sent = 1;
      while (atAlice.connection.send(new byte[60_000])) {
        sent++;
      }
      assertThat(sent * 60_000).isLessThan(3_000_000);
      for (int i = 0; i < 4; i++) { // The window of 262,144 bytes fits four frames.
        atBob.nextFrame();
      }
      assertThat(atBob.frames).isEmpty();
      assertThat(atAlice.writable).isEmpty();
      bob.consumes = true;
      atBob.connection.consumed(4 * 60_000);
      for (int i = 4; i < sent; i++) {
        atBob.nextFrame();
      }
      TestNode.await(atAlice.writable);
      assertThat(atAlice.closed).isEmpty();
    }
  }

  @Test
  void send_callerIgnoresBackpressure_closesConnectionAtLimit() throws Exception {
    Libp2pOptions small =
        Libp2pOptions.defaults()
            .withLimit(Limit.FRAMES_UNSENT_BYTES_HIGH, 100_000)
            .withLimit(Limit.FRAMES_UNSENT_BYTES_MAX, 1_000_000);
    try (TestNode alice = TestNode.started(1, small);
        TestNode bob = TestNode.started(2)) {
      bob.consumes = false;
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      for (int i = 0; i < 100 && atAlice.closed.isEmpty(); i++) {
        atAlice.connection.send(new byte[50_000]);
      }
      assertThat(TestNode.await(atAlice.closed)).contains("did not wait");
      TestNode.await(TestNode.await(bob.connected).closed);
    }
  }

  @Test
  void manySmallFrames_waitForASlowListener_withoutLoss() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      TestNode.RecordedConnection atBob = TestNode.await(bob.connected);
      Thread sender =
          new Thread(
              () -> {
                try {
                  for (int i = 0; i < 200_000; i++) {
                    if (!atAlice.connection.send(new byte[] {(byte) i, (byte) (i >> 8)})) {
                      TestNode.await(atAlice.writable);
                    }
                  }
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
              });
      sender.start();
      for (int i = 0; i < 200_000; i++) {
        assertThat(atBob.nextFrame()).containsExactly((byte) i, (byte) (i >> 8));
      }
      sender.join();
    }
  }

  @Test
  void close_notifiesBothSidesOnce() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      TestNode.RecordedConnection atBob = TestNode.await(bob.connected);
      atAlice.connection.close("enough");
      atAlice.connection.close("again");
      assertThat(TestNode.await(atAlice.closed)).isEqualTo("enough");
      TestNode.await(atBob.closed);
      assertThat(atAlice.connection.send(new byte[1])).isTrue(); // Has no effect.
      TestNode.RecordedConnection again = alice.dial(bob);
      again.connection.send(new byte[] {5});
      assertThat(TestNode.await(bob.connected).nextFrame()).containsExactly(5);
      assertThat(atAlice.closed).isEmpty();
      assertThat(atBob.closed).isEmpty();
    }
  }

  /**
   * Listeners run on the threads that serve the sockets, and those threads must not wait for
   * themselves to end.
   */
  @Test
  void close_calledFromListener_closesBothEnds() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = new TestNode(2, LOOPBACK)) {
      CompletableFuture<String> closed = new CompletableFuture<>();
      bob.transport.start(
          connection ->
              new ConnectionListener() {
                @Override
                public void frame(byte[] frame) {
                  bob.transport.close();
                }

                @Override
                public void writable() {}

                @Override
                public void closed(String reason) {
                  closed.complete(reason);
                }
              });
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      atAlice.connection.send(new byte[1]);
      assertThat(TestNode.get(closed)).isEqualTo("the transport closes");
      TestNode.await(atAlice.closed);
    }
  }

  @Test
  void listenerThatThrows_isCalledAgain() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = new TestNode(2, LOOPBACK)) {
      BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
      bob.transport.start(
          connection ->
              new ConnectionListener() {
                @Override
                public void frame(byte[] frame) {
                  frames.add(frame);
                  throw new IllegalStateException("simulated listener failure");
                }

                @Override
                public void writable() {}

                @Override
                public void closed(String reason) {}
              });
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      atAlice.connection.send(new byte[] {1});
      atAlice.connection.send(new byte[] {2});
      assertThat(TestNode.await(frames)).containsExactly(1);
      assertThat(TestNode.await(frames)).containsExactly(2);
    }
  }

  @Test
  void dial_dependentStageBlocksOnAnotherDial_completes() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2);
        TestNode carol = TestNode.started(3)) {
      CompletionStage<PeerId> both =
          alice
              .transport
              .dial(bob.address())
              .thenApply(
                  peer -> alice.transport.dial(carol.address()).toCompletableFuture().join());
      assertThat(TestNode.get(both)).isEqualTo(carol.id());
    }
  }

  @Test
  void dial_alreadyConnected_reusesConnection() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      alice.dial(bob);
      TestNode.await(bob.connected);
      assertThat(TestNode.get(alice.transport.dial(bob.address()))).isEqualTo(bob.id());
      assertThat(TestNode.get(bob.transport.dial(alice.address()))).isEqualTo(alice.id());
      String withoutPeer = bob.address().text().replaceAll("/p2p/.*", "");
      assertThat(TestNode.get(alice.transport.dial(new PeerAddress(withoutPeer))))
          .isEqualTo(bob.id());
      assertThat(alice.connected).isEmpty();
      assertThat(bob.connected).isEmpty();
      assertThat(alice.open).hasSize(1);
      assertThat(bob.open).hasSize(1);
    }
  }

  /**
   * Both sides dial simultaneously, in many rounds. In each round exactly one working connection
   * survives.
   */
  @Test
  void simultaneousDials_leaveOneConnection() throws Exception {
    for (int round = 0; round < 20; round++) {
      try (TestNode alice = TestNode.started(2 * round + 1);
          TestNode bob = TestNode.started(2 * round + 2)) {
        CompletionStage<PeerId> forward = alice.transport.dial(bob.address());
        CompletionStage<PeerId> reverse = bob.transport.dial(alice.address());
        assertThat(TestNode.get(forward)).isEqualTo(bob.id());
        assertThat(TestNode.get(reverse)).isEqualTo(alice.id());
        // The dials are complete, so the surviving connection has been reported. The other
        // connection may still be closing, and the two sides may briefly use different connections.
        await().until(() -> shareOneConnection(alice, bob));
        TestNode.RecordedConnection atAlice = alice.open.get(0);
        TestNode.RecordedConnection atBob = bob.open.get(0);
        atAlice.connection.send(new byte[] {1});
        atBob.connection.send(new byte[] {2});
        assertThat(atBob.nextFrame()).containsExactly(1);
        assertThat(atAlice.nextFrame()).containsExactly(2);
        assertThat(alice.open).hasSize(1);
        assertThat(bob.open).hasSize(1);
        boolean aliceDialled = atAlice.connection.isDialler();
        assertThat(atBob.connection.isDialler()).isNotEqualTo(aliceDialled);
      }
    }
  }

  /**
   * Returns whether both nodes use the same connection. Each side dialled one of the two
   * connections, so exactly one end of the same connection is the dialer.
   */
  private static boolean shareOneConnection(TestNode alice, TestNode bob) {
    List<TestNode.RecordedConnection> atAlice = List.copyOf(alice.open);
    List<TestNode.RecordedConnection> atBob = List.copyOf(bob.open);
    return atAlice.size() == 1
        && atBob.size() == 1
        && atAlice.get(0).connection.isDialler() != atBob.get(0).connection.isDialler();
  }

  /** Simulates a restart, after which all devices behind one address reconnect at the same time. */
  @Test
  @Tag("long")
  void dial_manyConcurrentlyFromOneAddress_allSucceed() throws Exception {
    Libp2pOptions longTimeouts =
        Libp2pOptions.defaults()
            .withoutMdns()
            .withLimit(Limit.SET_UP_MILLIS_MAX, 30_000)
            .withLimit(Limit.DIAL_MILLIS_MAX, 30_000);
    List<TestNode> devices = new ArrayList<>();
    try (TestNode host = TestNode.started(1, longTimeouts)) {
      for (int i = 0; i < 50; i++) {
        devices.add(TestNode.started(2 + i, longTimeouts));
      }
      List<CompletionStage<PeerId>> dials =
          devices.stream().map(device -> device.transport.dial(host.address())).toList();
      for (CompletionStage<PeerId> dial : dials) {
        assertThat(TestNode.get(dial)).isEqualTo(host.id());
      }
      assertThat(host.faults).isEmpty();
    } finally {
      devices.forEach(TestNode::close);
    }
  }

  @Test
  void dial_wrongPeer_failsWithBothPeerIds() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2);
        TestNode carol = TestNode.started(3)) {
      String wrong = bob.address().text().replaceAll("/p2p/.*", "/p2p/" + carol.id());
      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(new PeerAddress(wrong))))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(TransportException.class)
          .hasMessageContaining("expected peer " + carol.id() + ", but " + bob.id() + " answered");
      assertThat(TestNode.await(alice.faultQueue)).contains("UNAUTHENTICATED");
      assertThat(bob.connected).isEmpty();
    }
  }

  @Test
  void dial_ownAddress_fails() throws Exception {
    try (TestNode alice = TestNode.started(1)) {
      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(alice.address())))
          .hasMessageContaining("the address belongs to this node");
      String withoutPeer = alice.address().text().replaceAll("/p2p/.*", "");
      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(new PeerAddress(withoutPeer))))
          .hasMessageContaining("the other end is this node itself");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nonsense",
        "/ip4/127.0.0.1",
        "/ip4/127.0.0.1/udp/1",
        "/ip4/127.0.0.1/tcp/1/tls",
        "/ip4/127.0.0.1/tcp/1/p2p/QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N",
        "/ip4/999.0.0.1/tcp/1",
      })
  void dial_invalidAddress_failsWithAddressInMessage(String address) throws Exception {
    try (TestNode alice = TestNode.started(1)) {
      assertThat(alice.transport.canDial(new PeerAddress(address))).isFalse();
      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(new PeerAddress(address))))
          .hasCauseInstanceOf(TransportException.class)
          .hasMessageContaining(address);
    }
  }

  @Test
  void dial_closedPort_fails() throws Exception {
    try (TestNode alice = TestNode.started(1)) {
      PeerAddress closedAddress;
      try (TestNode bob = TestNode.started(2)) {
        closedAddress = bob.address();
      }
      assertThatThrownBy(() -> TestNode.get(alice.transport.dial(closedAddress)))
          .hasCauseInstanceOf(TransportException.class)
          .hasMessageContaining("cannot dial " + closedAddress.text() + ": Connection refused");
      assertThat(alice.host.connections()).isZero();
    }
  }

  @Test
  void start_portInUse_failsWithAddressInMessage() {
    try (TestNode alice = TestNode.started(1);
        TestNode bob =
            new TestNode(
                2,
                Libp2pOptions.defaults()
                    .withListen(
                        new PeerAddress(alice.address().text().replaceAll("/p2p/.*", ""))))) {
      assertThatThrownBy(() -> bob.transport.start(bob))
          .isInstanceOf(TransportException.class)
          .hasMessageContaining("cannot listen on /ip4/127.0.0.1/tcp/");
    }
  }

  @Test
  void ping_andIdentify_work() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      alice.dial(bob);
      assertThat(TestNode.get(alice.ping(bob.id()))).isPositive();
      assertThat(TestNode.get(bob.ping(alice.id()))).isPositive();
      Identify identify = alice.host.identified(bob.id()).orElseThrow();
      assertThat(identify.listenAddresses()).isEqualTo(bob.host.listening());
      assertThat(identify.protocols())
          .containsAll(GossipBroadcaster.PROTOCOLS)
          .contains(Ping.ID, Identify.ID, Identify.PUSH_ID, SyncStream.ID)
          .contains("/libp2p/circuit/relay/0.2.0/stop")
          .hasSize(7);
      assertThat(identify.agentVersion()).contains("pleach");
      await().until(() -> bob.host.identified(alice.id()).isPresent());
      assertThat(bob.host.identified(alice.id()).orElseThrow().protocols())
          .describedAs(
              "the dialer opens the sync stream, so the dialer does not offer the protocol")
          .contains(Ping.ID, Identify.ID, Identify.PUSH_ID)
          .doesNotContain(SyncStream.ID);
    }
  }

  /**
   * Verifies that close releases all threads and descriptors. The JVM occasionally opens a
   * descriptor of its own to read a library, so the test looks for a leak of one descriptor per
   * cycle.
   */
  @Test
  void close_leavesNoThreadAndNoDescriptor() throws Exception {
    connectSendAndClose();
    long before = descriptors();
    int cycles = 8;
    for (int i = 0; i < cycles; i++) {
      connectSendAndClose();
      assertThat(ourThreads()).isEmpty();
    }
    assertThat(descriptors()).isLessThan(before + cycles);
  }

  private static void connectSendAndClose() throws Exception {
    try (TestNode alice = TestNode.started(1);
        TestNode bob = TestNode.started(2)) {
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      atAlice.connection.send(new byte[10]);
      TestNode.await(bob.connected).nextFrame();
    }
  }

  private static List<String> ourThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("pleach-libp2p"))
        .toList();
  }

  private static long descriptors() {
    var system = java.lang.management.ManagementFactory.getOperatingSystemMXBean();
    return system instanceof com.sun.management.UnixOperatingSystemMXBean unix
        ? unix.getOpenFileDescriptorCount()
        : 0;
  }

  /** The JDK reports every wildcard address as "::", regardless of the requested address family. */
  @Test
  void listenAddresses_ipv4Wildcard_returnsOnlyIpv4Addresses() {
    try (TestNode node = TestNode.listening(1, Libp2pOptions.defaults(), "/ip4/0.0.0.0/tcp/0")) {
      assertThat(node.transport.listenAddresses())
          .isNotEmpty()
          .allMatch(address -> address.text().startsWith("/ip4/"))
          .anyMatch(address -> address.text().startsWith("/ip4/127.0.0.1/tcp/"));
    }
  }
}
