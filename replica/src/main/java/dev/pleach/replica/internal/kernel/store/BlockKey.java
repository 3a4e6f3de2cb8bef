package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;

/**
 * Identifies a block among the blocks of several documents. A CID alone is not sufficient, because
 * a stub does not hash to its CID, and can therefore claim the CID of a block in another document.
 */
public record BlockKey(DocumentId document, Cid cid) {
  public static BlockKey of(Block block) {
    return new BlockKey(block.document(), block.cid());
  }
}
