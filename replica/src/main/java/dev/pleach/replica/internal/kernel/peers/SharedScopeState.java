package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.sync.internal.Flow;
import dev.pleach.dag.sync.internal.Sum128;

/**
 * The state of one scope on one connection.
 *
 * @param digest the digest of the documents that this device lists to the peer
 * @param isInSync true if the session has found nothing to transfer
 * @param listsAll true if this device lists all of its documents to the peer
 * @param requestsAll true if this device has sent the peer no filter
 * @param peerRequestsAll true if the peer has sent this device no filter
 */
public record SharedScopeState(
    Sum128 digest,
    Flow flow,
    boolean isInSync,
    boolean listsAll,
    boolean requestsAll,
    boolean peerRequestsAll) {
  /** Returns true if this device receives all documents, and the peer is no subscriber. */
  public boolean receivesAll() {
    return flow.takes() && requestsAll && peerRequestsAll;
  }
}
