package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.Connection;
import dev.pleach.port.Route;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.internal.kernel.dial.RelayInterruptions;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Counts the traffic and the faults of one link, and reports the status of the link. Must be used
 * only on the engine thread.
 */
final class LinkStatistics {
  private final Connection connection;
  private final LinkState state;
  private final Instant connectedAt;
  private long bytesIn;
  private long bytesOut;
  private long blocksIn;
  private boolean hasReceivedChunk;
  private long faults;
  private Optional<String> lastFault = Optional.empty();

  LinkStatistics(Connection connection, LinkState state, Instant connectedAt) {
    this.connection = connection;
    this.state = state;
    this.connectedAt = connectedAt;
  }

  void recordReceived(int bytes) {
    bytesIn += bytes;
  }

  void recordSent(int bytes) {
    bytesOut += bytes;
  }

  void recordStored(long blocks) {
    blocksIn += blocks;
  }

  void recordChunkPart() {
    hasReceivedChunk = true;
  }

  /** Returns the result of {@link RelayInterruptions#onConnectionLost}. */
  boolean reportLoss(RelayInterruptions interruptions) {
    if (connection.route() != Route.RELAYED) {
      interruptions.remove(connection.remote());
      return false;
    }
    return interruptions.onConnectionLost(status(), blocksIn > 0 || hasReceivedChunk);
  }

  void recordFault(String reason) {
    faults++;
    lastFault = Optional.of(reason);
  }

  PeerStatus status() {
    Set<ScopeId> shared = state.sharedScopes();
    return new PeerStatus(
        connection.remote(),
        connection.isDialler(),
        shared,
        state.openExchanges(),
        state.isInSync() && !state.isExcluded(),
        bytesIn,
        bytesOut,
        blocksIn,
        faults,
        lastFault,
        connection.route(),
        connectedAt,
        state.unsyncedDocuments());
  }
}
