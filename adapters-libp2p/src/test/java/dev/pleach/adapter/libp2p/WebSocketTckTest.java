package dev.pleach.adapter.libp2p;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.TransportTck;
import org.junit.jupiter.api.Tag;

/** Tests the transport contract with WebSockets, on loopback. */
@Tag("integration")
@Tag("extended")
class WebSocketTckTest extends TransportTck {
  @Override
  protected Transport create(SigningKey key) {
    return Libp2pTransportTckTest.create(key, Libp2pOptions.defaults(), "/ip4/127.0.0.1/tcp/0/ws");
  }
}
