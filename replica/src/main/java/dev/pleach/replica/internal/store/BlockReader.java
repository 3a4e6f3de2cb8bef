package dev.pleach.replica.internal.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.walk.Walk;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Store;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the blocks that are part of their documents: none that is kept as a voucher only, none that
 * is known to be damaged. For the engine's lane alone.
 */
public final class BlockReader {
  private final Store store;
  private final DocumentRows rows;
  private final KeptVouchers vouchers;
  private final Damage damage;

  public BlockReader(Store store, DocumentRows rows, KeptVouchers vouchers, Damage damage) {
    this.store = store;
    this.rows = rows;
    this.vouchers = vouchers;
    this.damage = damage;
  }

  /** Returns a block of a document, whatever it is kept for. */
  public Optional<SignedBlock> get(DocumentId document, Cid cid) {
    return rows.packs().find(store.blocks(), document, cid);
  }

  /**
   * True if a block is here; one that cannot be read is not, since it is to come again.
   *
   * @throws CorruptDataException if it may be in a pack that cannot be read, until the document is
   *     known to be damaged
   */
  public boolean contains(DocumentId document, Cid cid) {
    return contains(document, cid, unsure -> {});
  }

  /**
   * As above.
   *
   * @param unsure is given the block if the store cannot even say whether it is there
   */
  public boolean contains(DocumentId document, Cid cid, Consumer<Cid> unsure) {
    return isStored(document, cid, unsure) && !vouchers.contains(cid);
  }

  private boolean isStored(DocumentId document, Cid cid, Consumer<Cid> unsure) {
    try {
      if (damage.isUnreadable(cid)) {
        return false;
      }
      if (store.blocks().contains(cid)) {
        return true;
      }
    } catch (CorruptDataException e) {
      unsure.accept(cid);
      return false;
    }
    Packed packed = rows.packs().of(document);
    return damage.lacksPack(document) ? packed.has(cid) : packed.get(cid).isPresent();
  }

  /**
   * Returns all blocks of a document, each after those that it stands on.
   *
   * @throws CorruptDataException if one is missing or cannot be read; the damage is noted then
   */
  public List<Block> history(DocumentId document) {
    Map<Cid, Block> read = new HashMap<>();
    try {
      List<Cid> heads = store.heads().heads(document).heads();
      Optional<Block> only = heads.size() == 1 ? first(heads.get(0)) : Optional.empty();
      if (heads.isEmpty() || only.isPresent()) {
        return only.map(List::of).orElse(List.of());
      }
      Packed packed = rows.packs().of(document);
      packed.forEach(signed -> read.put(signed.block().cid(), signed.block()));
      return Walk.missing(
          blocks(heads, read), List.of(), Block.TOPOLOGICAL, block -> blocks(block.links(), read));
    } catch (CorruptDataException e) {
      damage.suspect(document, e);
      throw new CorruptDataException("document " + document + ": " + e.getMessage(), e);
    }
  }

  /** Returns a block if it stands on none: most documents have no other, and so no packs. */
  private Optional<Block> first(Cid head) {
    return store.blocks().get(head).map(SignedBlock::block).filter(one -> one.links().isEmpty());
  }

  private List<Block> blocks(Collection<Cid> cids, Map<Cid, Block> read) {
    return cids.stream().map(cid -> read.computeIfAbsent(cid, this::block)).toList();
  }

  private Block block(Cid cid) {
    return store
        .blocks()
        .get(cid)
        .map(SignedBlock::block)
        .orElseThrow(() -> new CorruptDataException("block " + cid + " is missing; run verify"));
  }
}
