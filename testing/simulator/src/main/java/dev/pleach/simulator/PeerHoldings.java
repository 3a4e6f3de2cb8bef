package dev.pleach.simulator;

import java.util.Set;

/**
 * The items that a peer stores, as reported to the checkers.
 *
 * @param held the identifiers of all items that the peer stores and can serve, for example the CIDs
 *     of blocks
 * @param received the number of items received from other peers since the peer last started
 * @param duplicates the number of received items that the peer already had
 */
public record PeerHoldings(Set<String> held, long received, long duplicates) {
  /** Copies the set. */
  public PeerHoldings {
    held = Set.copyOf(held);
  }
}
