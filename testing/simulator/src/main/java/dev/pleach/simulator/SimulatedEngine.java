package dev.pleach.simulator;

/** Creates running peers from their ports. One instance creates all peers of a simulation. */
@FunctionalInterface
public interface SimulatedEngine {
  /**
   * Starts a peer on the contents of its store, and starts the transport. This method is called
   * again with the same contents after a stop or a crash.
   */
  SimulatedPeer open(PeerPorts ports);
}
