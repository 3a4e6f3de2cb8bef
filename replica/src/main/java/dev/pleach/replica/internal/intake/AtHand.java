package dev.pleach.replica.internal.intake;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.store.Vouchers;
import java.util.Collection;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the buffered authentic blocks that authenticate other blocks. Must be used only on the
 * engine thread.
 */
public final class AtHand {
  private final AwaitingSignature awaitingSignature;
  private final Predicate<Cid> isKept;
  private final Vouchers waiting;

  /**
   * Creates a view of the two buffers.
   *
   * @param isKept tests whether a block is stored as a signed descendant block, which implies that
   *     the block was authenticated
   */
  public AtHand(
      AwaitingParents awaitingParents, AwaitingSignature awaitingSignature, Predicate<Cid> isKept) {
    this.isKept = isKept;
    this.waiting = new Vouchers(block -> awaitingParents.waitingFor(block.cid()).stream());
    this.awaitingSignature = awaitingSignature;
  }

  /**
   * Returns true if the block is the {@code back} of a buffered authentic block of the same author,
   * or is stored as a signed descendant block.
   */
  public boolean isVouched(Block block) {
    return isKept.test(block.cid()) || waiting.isPointedAt(block);
  }

  /**
   * Returns a search for signed descendant blocks among the given blocks and all buffered blocks.
   */
  public Vouchers vouchers(
      PeerId from, DocumentId document, Collection<SignedBlock> news, Set<Cid> authentic) {
    Vouchers own =
        Vouchers.among(news.stream().filter(one -> authentic.contains(one.block().cid())).toList());
    return own.and(waiting)
        .and(new Vouchers(block -> awaitingSignature.above(from, document, block.cid()).stream()));
  }
}
