package dev.pleach.adapter.libp2p;

import dev.pleach.adapter.libp2p.internal.host.Libp2pTransport;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.adapter.libp2p.internal.mdns.MdnsDiscovery;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates transports that use the libp2p wire protocols. */
public final class Libp2pTransports {
  private static final Logger LOG = LoggerFactory.getLogger(Libp2pTransports.class);

  private Libp2pTransports() {}

  /**
   * Creates a transport that uses TCP or WebSocket, Noise and yamux. The transport runs {@code
   * /pleach/sync/1} with other Pleach peers, and responds to ping and identify requests from any
   * libp2p peer.
   *
   * <p>The transport owns its threads. {@link Transport#close} stops them and waits for them to
   * end. Do not close the transport from a listener callback.
   *
   * @param identity the key of this node; its public key is the node's PeerId
   */
  public static Transport create(SigningKey identity, Libp2pOptions options) {
    return create(identity, options, Entropy.system(), Ticker.system());
  }

  /**
   * Creates a transport like {@link #create(SigningKey, Libp2pOptions)}, with the given clock and
   * source of randomness.
   *
   * @param identity the key of this node; its public key is the node's PeerId
   * @param entropy the source of keys and ping payloads; must be unpredictable
   * @param ticker the clock for timeouts
   */
  public static Transport create(
      SigningKey identity, Libp2pOptions options, Entropy entropy, Ticker ticker) {
    Switch host = new Switch(identity, options, entropy, ticker, LOG::warn);
    Optional<MdnsDiscovery> mdns =
        options.mdns() && MdnsDiscovery.isUseful(options.listen())
            ? Optional.of(
                MdnsDiscovery.create(
                    new PeerId(identity.publicKey()), host::localListenAddresses, entropy, ticker))
            : Optional.empty();
    return new Libp2pTransport(host, options, mdns);
  }
}
