package dev.pleach.adapter.libp2p;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.BroadcasterTck;
import org.junit.jupiter.api.Tag;

/** Tests the libp2p transport against the broadcaster contract, on loopback. */
@Tag("integration")
class GossipTckTest extends BroadcasterTck {
  @Override
  protected Transport create(SigningKey key) {
    return Libp2pTransportTckTest.create(key, Libp2pOptions.defaults(), "/ip4/127.0.0.1/tcp/0");
  }
}
