package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the blocks of one document by their ordinals. An instance must not be used after the store
 * has changed. Must be used only on the engine thread.
 */
public final class OrdinalReader {
  private final LocalStore local;
  private final DocumentId document;
  private final List<DocumentRows.BlockPosition> unpacked;

  public OrdinalReader(LocalStore local, DocumentId document) {
    this.local = local;
    this.document = document;
    this.unpacked = local.rows().unpackedBlocks(document);
  }

  /** Returns false if the document is corrupt, or if a repair has lost the order of arrival. */
  public boolean isOrdered() {
    return !local.corruption().isCorrupt(document)
        && (unpacked.isEmpty() || unpacked.get(0).ordinal() > 0);
  }

  /**
   * Returns the consecutive blocks from an ordinal on, as far as they fit into one pack, or an
   * empty list if no block has the ordinal.
   *
   * @param limit the maximum number of blocks
   */
  public List<Block> readFrom(long ordinal, int limit) {
    List<Block> blocks = new ArrayList<>();
    long bytes = 0;
    for (DocumentRows.BlockPosition position : unpacked) {
      if (position.ordinal() == ordinal + blocks.size()
          && blocks.size() < limit
          && bytes < PackRules.BYTES_MAX) {
        blocks.add(local.blocks().require(document, position.tip().cid()).block());
        bytes += blocks.get(blocks.size() - 1).length();
      }
    }
    return blocks.isEmpty() ? readPacked(ordinal, limit) : blocks;
  }

  private List<Block> readPacked(long ordinal, int limit) {
    PackIndex packs = local.rows().packs().indexOf(document);
    for (PackIndex.Extent extent : packs.extents()) {
      long offset = ordinal - extent.firstOrdinal();
      if (offset >= 0 && offset < extent.blocks()) {
        return packs
            .blocksOf(extent)
            .subList((int) offset, (int) Math.min(extent.blocks(), offset + limit))
            .stream()
            .map(SignedBlock::block)
            .toList();
      }
    }
    return List.of();
  }
}
