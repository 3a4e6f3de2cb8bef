package dev.pleach.replica.internal.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.replica.internal.store.DocumentRows.BlockPosition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The decoded blocks of one pack, with lookups by CID and by author and sequence number. Must be
 * used only on the engine thread.
 */
final class Pack {
  /** A rough estimate of the memory that a block uses in addition to its encoded bytes. */
  private static final int BLOCK_WEIGHT = 400;

  /** The lowest possible CID. */
  private static final Cid LOWEST_CID = Cid.ofBlock(Digest.of(new byte[32]));

  private final long firstOrdinal;
  private final List<SignedBlock> blocks;

  /** The indexes by CID and by sequence number. Each index is built at its first use. */
  private final Map<Cid, SignedBlock> byCid = new HashMap<>();

  private final TreeMap<Tip, BlockPosition> bySeq = new TreeMap<>();

  /**
   * Creates a pack.
   *
   * @param firstOrdinal the ordinal of the first block
   */
  Pack(long firstOrdinal, List<SignedBlock> blocks) {
    this.firstOrdinal = firstOrdinal;
    this.blocks = blocks;
  }

  List<SignedBlock> blocks() {
    return blocks;
  }

  BlockPosition position(int index) {
    return new BlockPosition(blocks.get(index).block().tip(), firstOrdinal + index);
  }

  /** Returns the estimated memory use in bytes. */
  int weight() {
    long bytes = 0;
    for (SignedBlock signed : blocks) {
      bytes += BLOCK_WEIGHT + signed.block().length();
    }
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }

  Optional<SignedBlock> get(Cid cid) {
    if (byCid.isEmpty()) {
      blocks.forEach(signed -> byCid.put(signed.block().cid(), signed));
    }
    return Optional.ofNullable(byCid.get(cid));
  }

  /**
   * Returns an author's blocks with sequence numbers from {@code from}, inclusive, to {@code to},
   * exclusive.
   */
  Collection<BlockPosition> positionsOf(AuthorId author, long from, long to) {
    if (bySeq.isEmpty()) {
      for (int i = 0; i < blocks.size(); i++) {
        BlockPosition position = position(i);
        bySeq.put(position.tip(), position);
      }
    }
    return bySeq
        .subMap(new Tip(author, from, LOWEST_CID), true, new Tip(author, to, LOWEST_CID), false)
        .values();
  }
}
