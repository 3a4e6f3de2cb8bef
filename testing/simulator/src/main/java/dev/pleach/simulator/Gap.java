package dev.pleach.simulator;

import dev.pleach.dag.block.Block;
import java.util.List;

/**
 * The difference between two peers before they sync.
 *
 * @param documents the total number of documents, whether or not the documents differ
 * @param missing for each of the two peers, the blocks that the peer lacks and the other peer has
 */
public record Gap(long documents, List<List<Block>> missing) {
  /** Copies the lists. */
  public Gap {
    missing = missing.stream().map(List::copyOf).toList();
  }

  long blocks() {
    return missing.stream().mapToLong(List::size).sum();
  }
}
