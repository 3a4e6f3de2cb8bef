package dev.pleach.port;

/**
 * Receives the new connections of a transport. Calls may come from any thread, and concurrently for
 * different connections.
 */
public interface TransportListener {
  /**
   * Takes ownership of a connection to an authenticated peer.
   *
   * @return the listener that receives the frames of the connection
   */
  ConnectionListener connected(Connection connection);

  /**
   * Reports that the device has switched to another network, where previously unreachable peers may
   * be reachable. A listener that is waiting to redial them can redial immediately. Connections
   * that the switch has broken were already reported as closed. Not every transport detects network
   * changes.
   */
  default void networkChanged() {}

  /**
   * Reports that this peer has become reachable at another address, for example through a relay.
   */
  default void addressesChanged() {}
}
