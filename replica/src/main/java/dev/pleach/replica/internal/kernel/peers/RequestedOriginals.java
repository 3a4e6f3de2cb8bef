package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.PackRecord;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the originals that were requested from one peer. An original adds no block to its
 * document, but its delivery must count as useful work of the peer. Not thread-safe.
 */
final class RequestedOriginals {
  /** The maximum number of tracked blocks. The oldest are evicted first. */
  static final int BLOCKS_MAX = 16_384;

  private final Set<Cid> requested = new LinkedHashSet<>();

  void addAll(List<Cid> blocks) {
    requested.addAll(blocks.subList(0, Math.min(blocks.size(), BLOCKS_MAX)));
    for (Iterator<Cid> oldest = requested.iterator(); requested.size() > BLOCKS_MAX; ) {
      oldest.next();
      oldest.remove();
    }
  }

  /** Removes the requested originals that a delivery contains, and returns their number. */
  int removeDelivered(Delivery delivery) {
    int before = requested.size();
    if (before > 0) {
      for (PackRecord record : delivery.records()) {
        Optional<Block> original = record.block().value().filter(block -> !block.isStub());
        original.map(Block::cid).ifPresent(requested::remove);
      }
    }
    return before - requested.size();
  }
}
