package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What one peer has answered about one document.
 *
 * @param hasLocalBlocks true if the peer stores all blocks that this device had at the time of the
 *     question
 * @param blocks the number of blocks on the peer, or 0 if the peer has no further block
 * @param isMatching true if the document matches this device's interest on the peer
 * @param isKeeping true if the peer has promised to keep the whole scope
 * @param isAccepted true if the peer has the local blocks, has promised to keep them, and counts
 *     for this document
 */
public record PeerCopy(
    PeerId peer,
    boolean hasLocalBlocks,
    long blocks,
    boolean isMatching,
    boolean isKeeping,
    boolean isAccepted) {
  /**
   * The answers of the peers about some documents.
   *
   * @param isAnyUnknown true if a peer has not answered, and may therefore have further copies
   */
  public record Locations(Map<DocumentId, List<PeerCopy>> copies, boolean isAnyUnknown) {}

  /**
   * Asks the connected peers about documents. The results never fail, and omit the peers that do
   * not answer in time. Must be used only on the engine thread.
   */
  public interface Inquirer {
    /** The number of documents whose questions need one round trip. */
    int PAGE_SIZE = 256;

    /** Returns the connected peers that may store the whole scope. */
    Set<PeerId> sources(ScopeId scope);

    /**
     * Asks the {@link #sources} which of the documents they have.
     *
     * @param expected earlier sources, whose answer is unknown if they have disconnected
     */
    CompletionStage<Locations> locate(
        ScopeId scope, List<DocumentId> documents, Set<PeerId> expected);

    /** Ends a download as unknown if the peer stays silent or disconnects. */
    void startDeadline(PeerId peer, CompletableFuture<RequestOutcome> download);

    /**
     * Asks the peers to keep the documents. The result is empty if no peer accepts anything in the
     * scope.
     *
     * @param asksPartialPeers false to ask only the {@link #sources}
     */
    CompletionStage<Map<DocumentId, List<PeerCopy>>> requestAcceptance(
        ScopeId scope, List<DocumentId> documents, boolean asksPartialPeers);
  }
}
