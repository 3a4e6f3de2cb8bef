package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests circuit relay with js-libp2p as the relay, as the dialled peer and as the dialling peer.
 */
@Tag("interop")
@Timeout(300)
@Tag("extended")
class JsRelayInteropTest {
  private static final Libp2pOptions DEFAULTS = Libp2pOptions.defaults();
  private static final String CIRCUIT = "/p2p-circuit";

  private static void assertEchoed(TestNode.RecordedConnection recorded, int size)
      throws InterruptedException {
    byte[] frame = new byte[size];
    new Random(size).nextBytes(frame);
    recorded.connection.send(frame.clone());
    assertThat(recorded.nextFrame()).isEqualTo(frame);
  }

  @Test
  void jsListensAtOurRelay_andWeDialIt() throws Exception {
    try (TestNode relay = TestNode.started(1, DEFAULTS.asRelay());
        JsPeer js = JsPeer.start(relay.address().text() + CIRCUIT);
        TestNode ours = TestNode.started(2)) {
      PeerAddress address = new PeerAddress(relay.address().text() + CIRCUIT + "/p2p/" + js.id());
      await().until(() -> canDial(ours, address));
      TestNode.RecordedConnection recorded = TestNode.await(ours.connected);
      for (int i = 0; i < 64; i++) {
        assertEchoed(recorded, 65_533);
      }
    }
  }

  private static boolean canDial(TestNode ours, PeerAddress address) {
    try {
      return TestNode.get(ours.transport.dial(address)) instanceof PeerId;
    } catch (Exception notYetReserved) {
      return false;
    }
  }

  @Test
  void weListenAtOurRelay_andJsDialsUs() throws Exception {
    try (TestNode relay = TestNode.started(1, DEFAULTS.asRelay());
        TestNode ours = TestNode.listening(2, DEFAULTS, relay.address().text() + CIRCUIT);
        JsPeer js = JsPeer.start()) {
      ours.host.registerProtocol(link -> new StreamProtocol(Echo.ID, 64, 0, Echo::new));
      await().until(ours.host::isReserved);
      assertThat(js.run("dial", "addr", JsPeer.quoted(ours.address())))
          .containsEntry("peer", ours.id().toString());
      String us = JsPeer.quoted(ours.id());
      assertThat(js.run("echo", "peer", us, "size", "1000000", "piece", "65536"))
          .containsEntry("same", "true");
    }
  }

  /**
   * The js-libp2p relay has a limit of 128 KiB, which closes the connection but does not cancel the
   * reservation.
   */
  @Test
  void weListenAtAJsRelay_andReachEachOther() throws Exception {
    try (JsPeer relay = JsPeer.start();
        TestNode bob = TestNode.listening(1, DEFAULTS, relay.address() + CIRCUIT);
        TestNode alice = TestNode.started(2)) {
      await().until(() -> bob.host.isReserved() || !bob.faults.isEmpty());
      assertThat(bob.faults).isEmpty();
      TestNode.RecordedConnection atAlice = alice.dial(bob);
      atAlice.connection.send(new byte[50_000]);
      assertThat(TestNode.await(bob.connected).nextFrame()).hasSize(50_000);
      atAlice.connection.send(new byte[60_000]);
      atAlice.connection.send(new byte[60_000]);
      TestNode.await(atAlice.closed);
      assertThat(TestNode.get(alice.transport.dial(bob.address()))).isEqualTo(bob.id());
    }
  }
}
