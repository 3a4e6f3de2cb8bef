package dev.pleach.port;

import dev.pleach.dag.SigningKey;
import java.util.List;

/** Creates transports of one kind. */
public non-sealed interface TransportProvider extends Provider {
  /** Returns true if the address is in the format of this provider's transport. */
  boolean hasForm(PeerAddress address);

  /**
   * Creates a transport, which does nothing until it is started.
   *
   * @throws IllegalArgumentException if a setting or an address is invalid; the message identifies
   *     it
   * @throws TransportException if the machine lacks a requirement of the transport; the message
   *     identifies the requirement
   */
  Transport create(Setup setup);

  /**
   * The parameters for creating a transport.
   *
   * @param identity the local peer key, whose public key is the local {@link PeerId}
   * @param listen the addresses to listen on, in the format of the transport, or an empty list to
   *     only dial
   * @param agent the agent string that is sent to peers, such as {@code pleach/0.1.0}
   * @param entropy the source of random bytes
   * @param ticker the monotonic clock
   * @param settings the settings, which each provider documents
   */
  record Setup(
      SigningKey identity,
      List<PeerAddress> listen,
      String agent,
      Entropy entropy,
      Ticker ticker,
      Settings settings) {
    /** Copies the list. */
    public Setup {
      listen = List.copyOf(listen);
    }
  }
}
