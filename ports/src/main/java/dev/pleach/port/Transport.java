package dev.pleach.port;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Transfers frames between two authenticated peers.
 *
 * <p>Contract. An implementation guarantees:
 *
 * <ol>
 *   <li>A {@link Connection} is reported only after the other end has proven that it has the
 *       private key of its {@link PeerId}. At most one connection is open between two peers at a
 *       time. If both peers dial simultaneously, exactly one connection survives. Until a peer has
 *       learned which one, it may have the other connection open, and then sees that connection
 *       close.
 *   <li>Frames of 1 to {@link Connection#frameBytesMax()} bytes arrive intact, in the order in
 *       which they were sent, and at most once. A connection that cannot guarantee this closes.
 *   <li>All calls to one {@link ConnectionListener} are serial. The first call comes after {@link
 *       TransportListener#connected} has returned. {@code closed} is called exactly once and is the
 *       last call.
 *   <li>Bytes from untrusted peers cost bounded memory and time, and never cause an exception for
 *       the caller.
 *   <li>The network never blocks a thread of the caller.
 *   <li>Confidentiality: frames that leave the process are encrypted from end to end. No broker,
 *       relay or network can read a frame. The engine does not encrypt public databases.
 *   <li>Authentication: every frame comes from the peer that has proven its key. Modified or
 *       replayed data is never delivered.
 *   <li>Liveness: a connection closes within a bounded time after the other end has become
 *       unreachable, even if the connection is idle.
 * </ol>
 *
 * <p>The class {@code MessageTransport} of the artifact {@code pleach-transport} implements this
 * contract over any medium that carries messages or bytes.
 *
 * <p>The transport does not redial after a failure. The engine redials, in the same way for every
 * transport. Thread-safe.
 */
public interface Transport extends AutoCloseable {
  /**
   * Returns the id of the local peer, which must match {@link KeyStore#peerKey}. This method may be
   * called before {@link #start}.
   */
  PeerId self();

  /**
   * Starts accepting connections. The caller must call this method once, before any other method.
   *
   * @throws TransportException if a listen address cannot be bound; the message contains the
   *     address
   */
  void start(TransportListener listener);

  /**
   * Returns the addresses that other peers can dial, with the actual port numbers. Returns an empty
   * list before {@link #start}.
   */
  List<PeerAddress> listenAddresses();

  /** Returns true if this transport supports the format of the address. */
  boolean canDial(PeerAddress address);

  /**
   * Returns true if it is safe to dial an unverified address that a peer has reported. The
   * transport must be able to dial the address. In addition, the address must not point into the
   * local network, or to this machine, while this peer is connected to a peer outside that network
   * or machine.
   */
  default boolean canFollow(PeerAddress hint) {
    return canDial(hint);
  }

  /**
   * Dials an address. The result completes with the peer after its connection has been reported to
   * the listener, or immediately if a connection is already open. Otherwise the result fails, no
   * later than the timeout of the transport, with a {@link TransportException} whose message
   * contains the address.
   */
  CompletionStage<PeerId> dial(PeerAddress address);

  /** Returns the built-in peer discovery of this transport, if it has one. */
  default Optional<PeerDiscovery> discovery() {
    return Optional.empty();
  }

  /**
   * Returns the broadcaster for short messages to the subscribers of a topic, if this transport has
   * one.
   */
  default Optional<Broadcaster> broadcaster() {
    return Optional.empty();
  }

  /**
   * Tells the transport whether the application wants to use the network. While offline, a
   * transport should close its connections and stop its periodic work. The default does nothing,
   * which is correct, because the engine closes its connections and stops dialling. The engine may
   * repeat a value. After every call with true, a transport that waits to reconnect to a server
   * should reconnect at once.
   */
  default void setOnline(boolean isOnline) {}

  /**
   * Makes this peer reachable through the given relays, in addition to its configured listen
   * addresses. The list replaces the list of the previous call. The method does not block, and
   * ignores the relays that this transport cannot use. The default ignores all relays.
   */
  default void setRelays(List<RelayAddress> relays) {}

  /** Closes all connections and stops listening. The method is idempotent. */
  @Override
  void close();
}
