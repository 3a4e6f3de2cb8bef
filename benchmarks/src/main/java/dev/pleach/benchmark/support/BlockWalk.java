package dev.pleach.benchmark.support;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.simulator.Comparison;
import dev.pleach.simulator.Gap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Estimates the cost of syncing by walking the graph block by block, as DefraDB's replicators and
 * block exchange do. The head of every document is announced to the other peer. Each missing block
 * is requested by its CID once a block that links to it has arrived, with one response per block.
 *
 * <p>The estimate favours the walk: all heads are announced at once, all branches are followed in
 * parallel, a request costs only a CID, no field has blocks of its own, and no head is announced by
 * both peers.
 */
public final class BlockWalk implements Comparison {
  private static final int ID_BYTES = 32;
  private static final int CID_BYTES = 36;

  /** Creates the comparison. The {@code ServiceLoader} calls this constructor. */
  public BlockWalk() {}

  @Override
  public String name() {
    return "walk";
  }

  @Override
  public Cost cost(Gap gap) {
    long blocks = gap.missing().stream().mapToLong(List::size).sum();
    int depth = gap.missing().stream().mapToInt(BlockWalk::depth).max().orElse(0);
    return new Cost(
        gap.documents() + blocks,
        gap.documents() * (ID_BYTES + CID_BYTES) + blocks * CID_BYTES,
        0.5 + depth);
  }

  /**
   * Returns the number of round trips needed to fetch the missing blocks. The walk requests a block
   * as soon as it learns the CID, so the shortest path from a head to the block determines when the
   * block arrives.
   */
  static int depth(List<Block> missing) {
    Map<Cid, Integer> fetchedIn = new HashMap<>();
    int deepest = 0;
    for (Block block : missing.stream().sorted(Block.TOPOLOGICAL.reversed()).toList()) {
      int roundTrip = fetchedIn.computeIfAbsent(block.cid(), _ -> 1);
      block.links().forEach(link -> fetchedIn.merge(link, roundTrip + 1, Math::min));
      deepest = Math.max(deepest, roundTrip);
    }
    return deepest;
  }
}
