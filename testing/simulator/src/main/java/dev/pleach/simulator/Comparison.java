package dev.pleach.simulator;

import java.util.List;
import java.util.ServiceLoader;

/**
 * Estimates the cost of an alternative sync algorithm for the same missing blocks. The estimate is
 * printed next to the measured cost.
 *
 * <p>Implementations are found by {@link ServiceLoader}. If there is no implementation, no
 * comparison is printed. Only the simulation thread may use an instance.
 */
public interface Comparison {
  /**
   * The estimated cost of a sync.
   *
   * @param requests the number of responses that a peer waits for
   * @param bytes the bytes of identifiers and requests, excluding the blocks themselves
   * @param roundTrips the round trips until both peers have all blocks, assuming that all requests
   *     that can be sent in parallel are sent in parallel
   */
  record Cost(long requests, long bytes, double roundTrips) {}

  /**
   * Returns a lower-case word that identifies the algorithm and prefixes the names of its
   * measurements.
   */
  String name();

  /** Estimates the cost of syncing the given difference. */
  Cost cost(Gap gap);

  /** Returns all installed implementations. */
  static List<Comparison> installed() {
    return ServiceLoader.load(Comparison.class).stream().map(ServiceLoader.Provider::get).toList();
  }
}
