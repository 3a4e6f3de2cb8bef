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
 * Reads the blocks that are part of their documents. Excludes blocks that are stored only to
 * authenticate others, and blocks that are known to be corrupt. Must be used only on the engine
 * thread.
 */
public final class BlockReader {
  private final Store store;
  private final DocumentRows rows;
  private final StoredSignatureBlocks signatureBlocks;
  private final CorruptionTracker corruption;

  public BlockReader(
      Store store,
      DocumentRows rows,
      StoredSignatureBlocks signatureBlocks,
      CorruptionTracker corruption) {
    this.store = store;
    this.rows = rows;
    this.signatureBlocks = signatureBlocks;
    this.corruption = corruption;
  }

  /**
   * Returns a stored block of a document, even if the block is stored only to authenticate others.
   */
  public Optional<SignedBlock> get(DocumentId document, Cid cid) {
    return rows.packs().find(store.blocks(), document, cid);
  }

  /**
   * Returns true if a block is stored and readable. An unreadable block is treated as missing, so
   * that it is fetched again.
   *
   * @throws CorruptDataException if the block may be in an unreadable pack, and the document is not
   *     marked as corrupt yet
   */
  public boolean contains(DocumentId document, Cid cid) {
    return contains(document, cid, onFailedLookup -> {});
  }

  /**
   * Returns true if a block is stored and readable, and reports a failed lookup.
   *
   * @param onFailedLookup receives the CID if corruption prevents the store from determining
   *     whether it has the block
   */
  public boolean contains(DocumentId document, Cid cid, Consumer<Cid> onFailedLookup) {
    return isStored(document, cid, onFailedLookup) && !signatureBlocks.contains(cid);
  }

  private boolean isStored(DocumentId document, Cid cid, Consumer<Cid> onFailedLookup) {
    try {
      if (corruption.isUnreadable(cid)) {
        return false;
      }
      if (store.blocks().contains(cid)) {
        return true;
      }
    } catch (CorruptDataException e) {
      onFailedLookup.accept(cid);
      return false;
    }
    PackIndex packIndex = rows.packs().indexOf(document);
    return corruption.hasUnreadablePack(document)
        ? packIndex.contains(cid)
        : packIndex.get(cid).isPresent();
  }

  /**
   * Returns all blocks of a document in topological order.
   *
   * @throws CorruptDataException if a block is missing or unreadable; the corruption is reported to
   *     the tracker
   */
  public List<Block> history(DocumentId document) {
    Map<Cid, Block> read = new HashMap<>();
    try {
      List<Cid> heads = store.heads().heads(document).heads();
      Optional<Block> only = heads.size() == 1 ? findIfOnlyBlock(heads.get(0)) : Optional.empty();
      if (heads.isEmpty() || only.isPresent()) {
        return only.map(List::of).orElse(List.of());
      }
      PackIndex packIndex = rows.packs().indexOf(document);
      packIndex.forEach(signed -> read.put(signed.block().cid(), signed.block()));
      return Walk.missing(
          blocks(heads, read), List.of(), Block.TOPOLOGICAL, block -> blocks(block.links(), read));
    } catch (CorruptDataException e) {
      corruption.reportSuspect(document, e);
      throw new CorruptDataException("document " + document + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns the head block if it has no links. Most documents consist of one block, and therefore
   * have no packs.
   */
  private Optional<Block> findIfOnlyBlock(Cid head) {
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
