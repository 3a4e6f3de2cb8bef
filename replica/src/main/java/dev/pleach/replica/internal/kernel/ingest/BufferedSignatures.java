package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.internal.ReceivedJoin;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.kernel.store.SignatureChainFinder;
import java.util.Collection;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * Finds the buffered authentic blocks that authenticate other blocks. Must be used only on the
 * engine thread.
 */
public final class BufferedSignatures {
  private final UnsignedBlockBuffer unsignedBlocks;
  private final BiPredicate<DocumentId, Cid> isStoredDescendant;
  private final SignatureChainFinder orphanDescendants;

  /**
   * Creates a view of the two buffers.
   *
   * @param isStoredDescendant tests whether a block is stored as a signed descendant block, which
   *     implies that the block was authenticated
   */
  public BufferedSignatures(
      OrphanBuffer orphans,
      UnsignedBlockBuffer unsignedBlocks,
      BiPredicate<DocumentId, Cid> isStoredDescendant) {
    this.isStoredDescendant = isStoredDescendant;
    this.orphanDescendants =
        new SignatureChainFinder(
            block -> orphans.waitingFor(block.document(), block.cid()).stream());
    this.unsignedBlocks = unsignedBlocks;
  }

  /**
   * Returns true if the block is the {@code back} of a buffered authentic block of the same author,
   * or is stored as a signed descendant block.
   */
  public boolean isAuthenticated(Block block) {
    return isStoredDescendant.test(block.document(), block.cid())
        || orphanDescendants.hasSuccessor(block);
  }

  /**
   * Returns a search for signed descendant blocks among the given blocks and all buffered blocks.
   * The search omits joins, because a member that sends a join vouches for its admission.
   */
  public SignatureChainFinder descendantSearch(
      PeerId from, DocumentId document, Collection<SignedBlock> received, Set<Cid> authentic) {
    SignatureChainFinder amongReceived =
        SignatureChainFinder.among(
            received.stream().filter(one -> authentic.contains(one.block().cid())).toList());
    return amongReceived
        .and(orphanDescendants)
        .and(
            new SignatureChainFinder(
                block -> unsignedBlocks.authenticSuccessors(from, document, block.cid()).stream()))
        .without(ReceivedJoin::isJoin);
  }
}
