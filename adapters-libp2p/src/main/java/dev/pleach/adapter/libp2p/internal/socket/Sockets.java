package dev.pleach.adapter.libp2p.internal.socket;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.stream.Carrier;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sockets that carry libp2p's bytes, over TCP alone or in a WebSocket: those of a machine, or those
 * that a web page has. Each becomes a carrier, for which a function makes the link.
 */
public interface Sockets {
  /** Listens on all the addresses, or on none. */
  void listen(List<Multiaddr> addresses, Function<Carrier, Link> accepted);

  /** The addresses that others can dial, as this machine has them now. */
  List<Multiaddr> listening();

  /** Whether targets of this kind can be dialled at all. */
  default boolean canDial(TcpTarget target) {
    return true;
  }

  /** How many may be open at a time. */
  default int socketsMax() {
    return Integer.MAX_VALUE;
  }

  /** Whether the addresses of this machine may change, so that they are to be watched. */
  default boolean changesNetworks() {
    return true;
  }

  /**
   * Connects to the first address of the target that answers.
   *
   * @param failed told in a few words why nothing did
   */
  void connect(TcpTarget target, Function<Carrier, Link> connected, Consumer<String> failed);

  /**
   * The same from a given address and port of ours, which other sockets that we have connected may
   * use too, though none that listens.
   */
  void connectFrom(
      InetSocketAddress local,
      TcpTarget target,
      Function<Carrier, Link> connected,
      Consumer<String> failed);

  /** Runs a task once some time has passed; never after the end. */
  void later(long millis, Runnable task);

  void stopListening();

  /**
   * Ends everything. Gives the connections a moment for their last words, and waits, so that
   * nothing of ours is left when it returns.
   */
  void close();
}
