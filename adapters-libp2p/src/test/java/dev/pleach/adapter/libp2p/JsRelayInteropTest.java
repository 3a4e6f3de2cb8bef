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
class JsRelayInteropTest {
  private static final Libp2pOptions USUAL = Libp2pOptions.defaults();
  private static final String CIRCUIT = "/p2p-circuit";

  private static void assertEchoed(Node.Heard heard, int size) throws InterruptedException {
    byte[] frame = new byte[size];
    new Random(size).nextBytes(frame);
    heard.connection.send(frame.clone());
    assertThat(heard.nextFrame()).isEqualTo(frame);
  }

  @Test
  void jsListensAtOurRelay_andWeDialIt() throws Exception {
    try (Node relay = Node.started(1, USUAL.asRelay());
        JsPeer js = JsPeer.start(relay.address().text() + CIRCUIT);
        Node ours = Node.started(2)) {
      PeerAddress address = new PeerAddress(relay.address().text() + CIRCUIT + "/p2p/" + js.id());
      await().until(() -> reaches(ours, address));
      Node.Heard heard = Node.await(ours.connected);
      for (int i = 0; i < 64; i++) {
        assertEchoed(heard, 65_533);
      }
    }
  }

  private static boolean reaches(Node ours, PeerAddress address) {
    try {
      return Node.get(ours.transport.dial(address)) instanceof PeerId;
    } catch (Exception notYetReserved) {
      return false;
    }
  }

  @Test
  void weListenAtOurRelay_andJsDialsUs() throws Exception {
    try (Node relay = Node.started(1, USUAL.asRelay());
        Node ours = Node.listening(2, USUAL, relay.address().text() + CIRCUIT);
        JsPeer js = JsPeer.start()) {
      ours.host.answer(link -> new StreamProtocol(Echo.ID, 64, 0, Echo::new));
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
        Node bob = Node.listening(1, USUAL, relay.address() + CIRCUIT);
        Node alice = Node.started(2)) {
      await().until(() -> bob.host.isReserved() || !bob.faults.isEmpty());
      assertThat(bob.faults).isEmpty();
      Node.Heard atAlice = alice.dial(bob);
      atAlice.connection.send(new byte[50_000]);
      assertThat(Node.await(bob.connected).nextFrame()).hasSize(50_000);
      atAlice.connection.send(new byte[60_000]);
      atAlice.connection.send(new byte[60_000]);
      Node.await(atAlice.closed);
      assertThat(Node.get(alice.transport.dial(bob.address()))).isEqualTo(bob.id());
    }
  }
}
