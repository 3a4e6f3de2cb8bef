package dev.pleach.adapter.libp2p.internal.mdns;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.internal.host.Libp2pTransport;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.DiscoveryTck;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/**
 * Tests mDNS against the discovery contract, with transports on loopback and an in-memory local
 * network.
 */
@Tag("integration")
class MdnsDiscoveryTckTest extends DiscoveryTck {
  private final List<FakeLan> network = FakeLan.network();

  @Override
  protected Transport create(SigningKey key) {
    Libp2pOptions options =
        Libp2pOptions.defaults().withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0"));
    Switch host = new Switch(key, options, Entropy.system(), Ticker.system(), fault -> {});
    MdnsDiscovery mdns =
        new MdnsDiscovery(
            new PeerId(key.publicKey()),
            host::listening,
            Entropy.system(),
            Ticker.system(),
            () -> FakeLan.on(network));
    return new Libp2pTransport(host, options, Optional.of(mdns));
  }
}
