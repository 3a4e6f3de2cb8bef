package dev.pleach.adapter.libp2p;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.TransportTck;
import java.security.SecureRandom;
import org.junit.jupiter.api.Tag;

/** Tests the libp2p transport against the transport contract, on loopback. */
@Tag("integration")
class Libp2pTransportTckTest extends TransportTck {
  @Override
  protected Transport create(SigningKey key) {
    return create(key, Libp2pOptions.defaults(), "/ip4/127.0.0.1/tcp/0");
  }

  static Transport create(SigningKey key, Libp2pOptions options, String listen) {
    return Libp2pTransports.create(
        key,
        options.withListen(new PeerAddress(listen)),
        new SecureRandom()::nextBytes,
        System::nanoTime);
  }
}
