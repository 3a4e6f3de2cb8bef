package dev.pleach.simulator;

import dev.pleach.port.PeerAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The interface through which the simulator drives a running engine. A third-party engine needs to
 * implement only this interface to be tested.
 *
 * <p>All calls are made on the single simulation thread, outside the tasks of the engine. Results
 * complete on the same thread as virtual time advances. There is no method for a crash; the ports
 * simply stop working.
 */
public interface SimulatedPeer {
  /**
   * Stays connected to the peer at the given address from now on. This method is called again after
   * every start.
   */
  void follow(PeerAddress address);

  /**
   * Makes a random write.
   *
   * @param random determines the content of the write
   * @return the identifiers of the written items (as in {@link PeerHoldings#held}), available once
   *     the write is durable on this peer and must survive any crash. If the stage fails, nothing
   *     is guaranteed about the write
   */
  CompletionStage<List<String>> write(SeededRandom random);

  /**
   * Returns the hashes of the peer's current history and visible data. The simulator calls this
   * method often.
   */
  CompletionStage<PeerRoots> roots();

  /**
   * Returns the items that the peer currently stores. The simulator calls this method at the end of
   * a run.
   */
  CompletionStage<PeerHoldings> holdings();

  /**
   * Stops the peer gracefully. The caller that opened the store and the transport closes them
   * afterwards.
   */
  CompletionStage<Void> stop();
}
