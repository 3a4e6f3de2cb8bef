package dev.pleach.replica.internal.store;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.store.DocumentRows.Placed;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the blocks of a document in the order in which they arrived in this store. A block's
 * position in that order is its <i>ordinal</i>. Must be used only on the engine thread.
 */
public final class Arrivals {
  private final BlockStore records;
  private final DocumentRows rows;

  public Arrivals(BlockStore records, DocumentRows rows) {
    this.records = records;
    this.rows = rows;
  }

  /** Selects the blocks to read. */
  public interface Wanted {
    /** Returns true if the block with this author and ordinal is to be read. */
    boolean isWanted(AuthorId author, long ord);
  }

  /** A block and its ordinal. */
  public record Arrived(SignedBlock block, long ord) {}

  /**
   * Returns the next page of selected blocks.
   *
   * @param from the lowest ordinal to return
   * @param max the maximum number of blocks
   * @param bytesMax the size limit; the page ends with the block that reaches the limit
   * @throws CorruptDataException if a block is unreadable
   */
  public List<Arrived> next(DocumentId document, long from, Wanted wanted, int max, long bytesMax) {
    Found found = new Found(max, bytesMax);
    rows.packs()
        .of(document)
        .forEachFrom(
            from,
            (block, ord) -> {
              if (wanted.isWanted(block.block().author(), ord)) {
                found.add(block, ord);
              }
              return !found.isFull();
            });
    for (Placed placed : rows.loose(document)) {
      if (found.isFull()) {
        break;
      }
      if (placed.ord() >= from && wanted.isWanted(placed.tip().author(), placed.ord())) {
        found.add(block(document, placed), placed.ord());
      }
    }
    return found.blocks;
  }

  private static final class Found {
    private final List<Arrived> blocks = new ArrayList<>();
    private final int max;
    private final long bytesMax;
    private long bytes;

    Found(int max, long bytesMax) {
      this.max = max;
      this.bytesMax = bytesMax;
    }

    void add(SignedBlock block, long ord) {
      blocks.add(new Arrived(block, ord));
      bytes += block.block().length();
    }

    boolean isFull() {
      return blocks.size() >= max || bytes >= bytesMax;
    }
  }

  private SignedBlock block(DocumentId document, Placed placed) {
    return records
        .get(placed.tip().cid())
        .orElseThrow(
            () ->
                new CorruptDataException(
                    "block " + placed.tip().cid() + " of " + document + " is missing; run verify"));
  }
}
