package dev.pleach.dag.sync.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The position of a block in the graph, without the payload. The header is enough to compute the
 * difference between two replicas.
 *
 * @param cid the CID of the block
 * @param author the author of the block
 * @param seq the sequence number of the block in the author's chain
 * @param height the height of the block
 * @param back the author's previous block, if any
 * @param parents the parents of the block, excluding {@code back}
 */
public record BlockHeader(
    Cid cid, AuthorId author, long seq, long height, Optional<Cid> back, List<Cid> parents) {
  /** The order of blocks in a pack, which is the same as {@link Block#TOPOLOGICAL}. */
  public static final Comparator<BlockHeader> TOPOLOGICAL =
      Comparator.comparingLong(BlockHeader::height)
          .thenComparing(BlockHeader::author)
          .thenComparingLong(BlockHeader::seq)
          .thenComparing(BlockHeader::cid);

  /** Copies the parents. */
  public BlockHeader {
    parents = List.copyOf(parents);
  }

  /** Returns the header of a block. */
  public static BlockHeader of(Block block) {
    return new BlockHeader(
        block.cid(), block.author(), block.seq(), block.height(), block.back(), block.parents());
  }

  /** Returns the parents, followed by {@code back} if the block has one. */
  public List<Cid> links() {
    if (back.isEmpty()) {
      return parents;
    }
    List<Cid> links = new ArrayList<>(parents);
    links.add(back.get());
    return links;
  }

  /** Returns this block as a tip. A block is a tip as long as no block has it as {@code back}. */
  public Tip tip() {
    return new Tip(author, seq, cid);
  }
}
