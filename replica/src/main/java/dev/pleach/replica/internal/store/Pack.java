package dev.pleach.replica.internal.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.replica.internal.store.DocumentRows.Placed;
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
  private static final Cid FIRST = Cid.ofBlock(Digest.of(new byte[32]));

  private final long first;
  private final List<SignedBlock> blocks;

  /** The indexes by CID and by sequence number. Each index is built at its first use. */
  private final Map<Cid, SignedBlock> byName = new HashMap<>();

  private final TreeMap<Tip, Placed> byNumber = new TreeMap<>();

  /**
   * Creates a pack.
   *
   * @param first the ordinal of the first block
   */
  Pack(long first, List<SignedBlock> blocks) {
    this.first = first;
    this.blocks = blocks;
  }

  List<SignedBlock> blocks() {
    return blocks;
  }

  Placed place(int index) {
    return new Placed(blocks.get(index).block().tip(), first + index);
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
    if (byName.isEmpty()) {
      blocks.forEach(signed -> byName.put(signed.block().cid(), signed));
    }
    return Optional.ofNullable(byName.get(cid));
  }

  /**
   * Returns an author's blocks with sequence numbers from {@code from}, inclusive, to {@code to},
   * exclusive.
   */
  Collection<Placed> of(AuthorId author, long from, long below) {
    if (byNumber.isEmpty()) {
      for (int i = 0; i < blocks.size(); i++) {
        Placed placed = place(i);
        byNumber.put(placed.tip(), placed);
      }
    }
    return byNumber
        .subMap(new Tip(author, from, FIRST), true, new Tip(author, below, FIRST), false)
        .values();
  }
}
