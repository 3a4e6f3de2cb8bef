package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The header of a small document: all stored data of the document except its blocks, which are in
 * its body. The header alone is sufficient to compare, erase and repair the document.
 *
 * @param tips the tips in the order of their rows; every head is also a tip
 * @param viewKeys the keys of the document's rows in the table {@code viewed}, ascending, or empty
 *     if the keys were too long for the header and are stored in that table
 * @param bodySequence the commit sequence number in the key of the body. It makes new bodies
 *     adjacent on disk, and does not change when the body is rewritten
 */
public record SmallDocument(
    DocumentId id,
    DocumentRows.Entry entry,
    Frontier heads,
    List<DocumentRows.BlockPosition> tips,
    Optional<List<byte[]>> viewKeys,
    long bodySequence) {
  /** Each edit rewrites the body, so the number and the total size of its blocks are limited. */
  public static final int BLOCKS_MAX = Thresholds.DEFAULT.smallDocumentBlocksMax();

  public static final int BLOCK_BYTES_MAX = 8 << 10;

  /** The maximum total size of the view keys in a header, without the ids in those keys. */
  static final int VIEW_KEY_BYTES_MAX = 256;

  private static final byte[] EMPTY = {};

  /**
   * Returns the logical rows of this document in a table, in ascending order.
   *
   * @param body returns the blocks, or an empty list if the body is unreadable; called only for a
   *     table that depends on the body
   */
  List<IndexRow> rows(DocumentTable table, Supplier<List<SignedBlock>> body) {
    List<IndexRow> rows = new ArrayList<>(2);
    switch (table) {
      case DOCUMENTS -> rows.add(DocumentRows.putEntry(id, entry));
      case SCOPE_DOCUMENTS -> rows.add(DocumentRows.putScopeDocument(entry.name().scope(), id));
      case CHANGE_LOG -> ChangeLog.rowOf(id, entry).ifPresent(rows::add);
      case TIPS -> tips.forEach(one -> rows.add(DocumentRows.putTip(id, one.tip(), one.ordinal())));
      case VIEW_KEYS ->
          viewKeys
              .orElse(List.of())
              .forEach(key -> rows.add(IndexRow.put(table.index, key, EMPTY)));
      case BLOCK_ORDER -> {
        body.get().forEach(one -> rows.add(DocumentRows.putSeq(one.block(), rows.size() + 1L)));
        rows.sort((one, other) -> Backports.compareUnsigned(one.key(), other.key()));
      }
      case PACKS -> {
        // An unreadable body appears as an unreadable pack, so that both are repaired the same way.
        if (body.get().isEmpty()) {
          rows.addAll(PackStore.put(id, new PackStore.Row(1, EMPTY, 1)));
        }
      }
      case STUBS -> {} // A document with a stub is not small.
    }
    return rows;
  }

  /**
   * Returns true if a body can contain these blocks in this order. Blocks of member logs, erasure
   * lists and purge records are excluded, because stores recognize such blocks in a batch.
   */
  static boolean fitsIntoBody(List<SignedBlock> blocks) {
    if (blocks.isEmpty() || blocks.size() > BLOCKS_MAX) {
      return false;
    }
    List<Cid> earlier = new ArrayList<>(blocks.size());
    int bytes = 0;
    for (SignedBlock signed : blocks) {
      Block block = signed.block();
      long type = block.payloadType();
      if ((type >= Block.TYPE_MEMBERS && type <= Block.TYPE_STUB)
          || !earlier.containsAll(block.links())) {
        return false;
      }
      earlier.add(block.cid());
      bytes += block.length();
    }
    return bytes <= BLOCK_BYTES_MAX;
  }

  /** Returns the heads of blocks that are in causal order. */
  static Frontier headsOf(List<SignedBlock> blocks) {
    Frontier heads = Frontier.EMPTY;
    for (SignedBlock signed : blocks) {
      heads = heads.with(signed.block());
    }
    return heads;
  }
}
