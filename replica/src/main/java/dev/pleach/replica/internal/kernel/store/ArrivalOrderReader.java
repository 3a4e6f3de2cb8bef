package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.kernel.store.DocumentRows.BlockPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the blocks of a document in the order in which they arrived in this store. A block's
 * position in that order is its <i>ordinal</i>. Must be used only on the engine thread.
 */
public final class ArrivalOrderReader {

  private final DocumentRows rows;

  public ArrivalOrderReader(DocumentRows rows) {

    this.rows = rows;
  }

  /** Selects the blocks to read. */
  public interface BlockFilter {
    /** Returns true if the block with this author and ordinal is to be read. */
    boolean accepts(AuthorId author, long ordinal);
  }

  /** A block and its ordinal. */
  public record OrderedBlock(SignedBlock block, long ordinal) {}

  /**
   * Returns the next page of selected blocks.
   *
   * @param from the lowest ordinal to return
   * @param max the maximum number of blocks
   * @param bytesMax the size limit; the page ends with the block that reaches the limit
   * @throws CorruptDataException if a block is unreadable
   */
  public List<OrderedBlock> next(
      DocumentId document, long from, BlockFilter filter, int max, long bytesMax) {
    Page page = new Page(max, bytesMax);
    rows.packs()
        .indexOf(document)
        .forEachFrom(
            from,
            (block, ordinal) -> {
              if (filter.accepts(block.block().author(), ordinal)) {
                page.add(block, ordinal);
              }
              return !page.isFull();
            });
    for (BlockPosition position : rows.unpackedBlocks(document)) {
      if (page.isFull()) {
        break;
      }
      if (position.ordinal() >= from
          && filter.accepts(position.tip().author(), position.ordinal())) {
        page.add(block(document, position), position.ordinal());
      }
    }
    return page.blocks;
  }

  private static final class Page {
    private final List<OrderedBlock> blocks = new ArrayList<>();
    private final int max;
    private final long bytesMax;
    private long bytes;

    Page(int max, long bytesMax) {
      this.max = max;
      this.bytesMax = bytesMax;
    }

    void add(SignedBlock block, long ordinal) {
      blocks.add(new OrderedBlock(block, ordinal));
      bytes += block.block().length();
    }

    boolean isFull() {
      return blocks.size() >= max || bytes >= bytesMax;
    }
  }

  private SignedBlock block(DocumentId document, BlockPosition position) {
    return rows.unpacked()
        .get(document, position.tip().cid())
        .orElseThrow(
            () ->
                new CorruptDataException(
                    "block "
                        + position.tip().cid()
                        + " of "
                        + document
                        + " is missing; run verify"));
  }
}
