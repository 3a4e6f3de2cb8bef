package dev.pleach.replica;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.Route;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The sync status of a connected peer.
 *
 * @param peer the id of the peer
 * @param isDialler whether this replica opened the connection
 * @param shared the scopes that both sides have joined, as far as the peer has reported them
 * @param exchanges the number of head exchanges in progress
 * @param isInSync whether all shared scopes were found to be equal and nothing has changed since,
 *     and no quota of this replica refuses data of the peer
 * @param bytesIn the number of frame bytes received
 * @param bytesOut the number of frame bytes sent
 * @param blocksIn the number of blocks accepted from the peer
 * @param faults the number of the peer's protocol violations
 * @param lastFault a description of the latest violation
 * @param route the current route of the connection
 * @param since the time when the connection was opened, by this device's clock
 * @param behind the number of documents that are known to need syncing; the peer may report more
 */
public record PeerStatus(
    PeerId peer,
    boolean isDialler,
    Set<ScopeId> shared,
    int exchanges,
    boolean isInSync,
    long bytesIn,
    long bytesOut,
    long blocksIn,
    long faults,
    Optional<String> lastFault,
    Route route,
    Instant since,
    long behind) {
  /** Copies the set. */
  public PeerStatus {
    shared = Set.copyOf(shared);
  }
}
