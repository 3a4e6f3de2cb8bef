package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.replica.internal.kernel.store.DocumentRows.BlockPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The decoded blocks of one pack, with lookups by CID and by author and sequence number. Must be
 * used only on the engine thread.
 */
final class Pack {
  /** A rough estimate of the memory that a block uses in addition to its encoded bytes. */
  private static final int BLOCK_WEIGHT = 400;

  private final long firstOrdinal;
  private final List<SignedBlock> blocks;

  /** The indexes by CID and by sequence number. Each index is built at its first use. */
  private final Map<Cid, SignedBlock> byCid = new HashMap<>();

  private final Map<AuthorId, List<BlockPosition>> bySeq = new HashMap<>();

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
        bySeq.computeIfAbsent(position.tip().author(), _ -> new ArrayList<>()).add(position);
      }
      bySeq.values().forEach(chain -> chain.sort(Comparator.comparing(BlockPosition::tip)));
    }
    List<BlockPosition> chain = bySeq.getOrDefault(author, List.of());
    return chain.subList(countBelow(chain, from), countBelow(chain, to));
  }

  private static int countBelow(List<BlockPosition> chain, long seq) {
    int low = 0;
    int high = chain.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (chain.get(middle).tip().seq() < seq) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
