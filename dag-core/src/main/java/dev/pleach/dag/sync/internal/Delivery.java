package dev.pleach.dag.sync.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import java.util.List;
import java.util.Optional;

/**
 * A batch of blocks from a peer that the replica must validate and store. The session waits for the
 * {@link DeliveryResult} with the same number, and does not return flow-control credit to the peer
 * until then.
 *
 * @param number identifies the delivery within its session
 * @param scope a scope that this replica and the peer share
 * @param document the document that the blocks were sent for; each block must name the same
 *     document
 * @param name the name from which the document id is derived, already checked against the id; empty
 *     if the document is known locally
 * @param origin the way in which the blocks arrived
 * @param records the blocks in the order sent, which is topological if the peer is honest; may be
 *     empty
 */
public record Delivery(
    long number,
    ScopeId scope,
    DocumentId document,
    Optional<DocumentName> name,
    Origin origin,
    List<PackRecord> records) {

  /** The way in which blocks arrived. The origin determines the quota for pending blocks. */
  public enum Origin {
    /**
     * The blocks answer a local request, or belong to a head exchange in which this side
     * participates.
     */
    EXCHANGE,
    /** The peer pushed a complete document because this side does not know the document. */
    NEW_DOCUMENT,
    /** The peer pushed newly written blocks without a request. */
    PUSH
  }

  /** Copies the list. */
  public Delivery {
    records = List.copyOf(records);
  }
}
