package dev.pleach.adapter.libp2p;

import dev.pleach.adapter.libp2p.internal.host.Libp2pTransport;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.adapter.libp2p.internal.mdns.Mdns;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Ticker;
import dev.pleach.port.Transport;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes transports over the libp2p wire protocols. */
public final class Libp2pTransports {
  private static final Logger LOG = LoggerFactory.getLogger(Libp2pTransports.class);

  private Libp2pTransports() {}

  /**
   * Makes a transport over TCP or WebSocket, Noise and yamux that speaks {@code /pleach/sync/1}
   * with its like, and answers ping and identify to any libp2p peer. It owns its threads; {@link
   * Transport#close} ends them and waits for it. Not to be closed from inside a listener's call.
   *
   * @param identity our key; its public half is our PeerId
   */
  public static Transport create(SigningKey identity, Libp2pOptions options) {
    return create(identity, options, Entropy.system(), Ticker.system());
  }

  /**
   * As {@link #create(SigningKey, Libp2pOptions)}, with a given clock and source of chance.
   *
   * @param identity our key; its public half is our PeerId
   * @param entropy gives keys and ping questions; must be unpredictable
   * @param ticker measures time limits
   */
  public static Transport create(
      SigningKey identity, Libp2pOptions options, Entropy entropy, Ticker ticker) {
    Switch host = new Switch(identity, options, entropy, ticker, LOG::warn);
    Optional<Mdns> mdns =
        options.mdns() && Mdns.isOfUse(options.listen())
            ? Optional.of(
                Mdns.create(new PeerId(identity.publicKey()), host::listeningHere, entropy, ticker))
            : Optional.empty();
    return new Libp2pTransport(host, options, mdns);
  }
}
