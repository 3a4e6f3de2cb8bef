package dev.pleach.adapter.libp2p.internal.mdns;

import java.net.InetAddress;
import java.util.Optional;

/**
 * Sends and receives multicast messages on the local networks on which this node can be discovered.
 * Not thread-safe, except for {@link #wake}. The methods throw no exceptions; a message that cannot
 * be sent is treated as lost in transit.
 */
interface Lan extends AutoCloseable {
  /** Sends a message to all listeners on the local networks, including this node. */
  void send(byte[] message);

  /**
   * Waits for a message. Returns an empty optional after the given number of milliseconds, or when
   * {@link #wake} is called.
   */
  Optional<byte[]> receive(long millis);

  /** Interrupts the current or next call of {@link #receive}. May be called from any thread. */
  void wake();

  /** Returns whether an address is on one of the local networks. */
  boolean contains(InetAddress ip);

  /**
   * Returns the reason why no peer on the local networks can be reached, or an empty optional if
   * peers may be reachable.
   */
  Optional<String> failureReason();

  @Override
  void close();
}
