package dev.pleach.adapter.libp2p;

import static org.awaitility.Awaitility.await;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import dev.pleach.testkit.tck.TransportTck;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Tests the transport contract between peers that reach each other only through a relay. */
@Tag("long")
@Tag("extended")
class RelayedTckTest extends TransportTck {
  private static TestNode relay;

  @BeforeAll
  static void startRelay() {
    relay = TestNode.started(999, Libp2pOptions.defaults().asRelay());
  }

  @AfterAll
  static void stopRelay() {
    relay.close();
  }

  @Override
  protected Transport create(SigningKey key) {
    PeerAddress listen = new PeerAddress(relay.address().text() + "/p2p-circuit");
    return new ReservationAwaitingTransport(
        new TestNode(key, Libp2pOptions.defaults().withListen(listen)));
  }

  /** Wraps a transport so that {@code start} returns only after the relay reservation is made. */
  private record ReservationAwaitingTransport(TestNode node) implements ForwardingTransport {
    @Override
    public Transport inner() {
      return node.transport;
    }

    @Override
    public void start(TransportListener listener) {
      node.transport.start(listener);
      await().until(node.host::isReserved);
    }
  }
}
