package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The writes that store many new blocks of one document as packs, without a record and a row for
 * each block. Unpacked blocks must follow all packs, so the packs include the document's unpacked
 * blocks. Must be used only on the engine thread.
 */
public final class PackAppend {
  private static final Logger LOG = LoggerFactory.getLogger(PackAppend.class);

  /** The maximum number of stored blocks that one commit moves into a pack. */
  private static final int MOVED_BLOCKS_MAX = 1_024;

  /**
   * Larger blocks are packed in the background, because compressing them costs more than their
   * rows.
   */
  private static final int AVERAGE_BYTES_MAX = 1_024;

  private final LocalStore local;
  private final DocumentId document;
  private final List<SignedBlock> added;
  private final List<SignedBlock> moved = new ArrayList<>();
  private final List<PackStore.NewPack> packs = new ArrayList<>();

  private PackAppend(LocalStore local, DocumentId document, List<SignedBlock> added) {
    this.local = local;
    this.document = document;
    this.added = added;
  }

  /**
   * Packs new blocks, or returns empty if the blocks must be stored individually.
   *
   * @param lastOrdinal the ordinal of the last new block
   */
  public static Optional<PackAppend> of(
      LocalStore local, DocumentId document, List<SignedBlock> added, long lastOrdinal) {
    int blocksMin = local.thresholds().packBlocksMin();
    if (2 * added.size() < blocksMin
        || lastOrdinal < blocksMin
        || local.corruption().isCorrupt(document)
        || added.stream().anyMatch(signed -> signed.block().isStub())) {
      return Optional.empty();
    }
    local.rows().packs().resolveInDoubtWrites();
    try {
      PackIndex index = local.rows().packs().indexOf(document);
      long count = lastOrdinal - index.end() + 1;
      PackAppend append = new PackAppend(local, document, added);
      if (index.isIntact()
          && count >= blocksMin
          && append.readUnpacked(index.end(), count - added.size())) {
        append.encode(index.end());
        return Optional.of(append);
      }
    } catch (CorruptDataException e) {
      local.corruption().reportSuspect(document, e);
    } catch (MalformedException e) {
      LOG.error("the new blocks of {} cannot be packed and are stored individually", document, e);
    }
    return Optional.empty();
  }

  /** Returns false if the blocks are too many or too large, or if a repair has lost their order. */
  private boolean readUnpacked(long firstOrdinal, long count) {
    long capacity =
        AVERAGE_BYTES_MAX * (count + added.size())
            - added.stream().mapToLong(PackRules::packedSize).sum();
    if (count > MOVED_BLOCKS_MAX || capacity < 0) {
      return false;
    }
    for (DocumentRows.BlockPosition position : local.rows().unpackedBlocks(document)) {
      SignedBlock signed = local.blocks().require(document, position.tip().cid());
      capacity -= PackRules.packedSize(signed);
      if (position.ordinal() != firstOrdinal + moved.size() || capacity < 0) {
        return false;
      }
      moved.add(signed);
    }
    return moved.size() == count;
  }

  private void encode(long firstOrdinal) {
    List<SignedBlock> all = new ArrayList<>(moved);
    all.addAll(added);
    int from = 0;
    long bytes = 0;
    for (int to = 1; to <= all.size(); to++) {
      bytes += PackRules.packedSize(all.get(to - 1));
      if (to == all.size()
          || to - from == PackRules.BLOCKS_MAX
          || bytes + PackRules.packedSize(all.get(to)) > PackRules.BYTES_MAX) {
        packs.add(PackStore.NewPack.encode(document, firstOrdinal + from, all.subList(from, to)));
        from = to;
        bytes = 0;
      }
    }
  }

  /** Returns the batch that stores the packs, and deletes the records of their blocks. */
  public Batch toBatch(List<Cid> formerSignatureBlocks) {
    List<Batch> parts = new ArrayList<>();
    packs.forEach(pack -> parts.add(pack.toBatch(document)));
    List<IndexRow> deletions =
        moved.stream().map(one -> DocumentRows.deleteSeq(document, one.block().tip())).toList();
    parts.add(new Batch(List.of(), List.of(), deletions, List.of()));
    UnpackedBlocks unpacked = local.rows().unpacked();
    parts.add(unpacked.deleteRead(document, moved));

    parts.add(unpacked.delete(document, formerSignatureBlocks));
    return Batch.of(parts);
  }

  /** Updates the caches after the batch has become durable. */
  public void onWritten() {
    local.rows().packs().onAppended(document, packs);
  }

  /** Updates the caches after the commit has failed. The batch may still reach the store. */
  public void onFailed() {
    local.rows().packs().onWriteFailed(document, packs.get(0));
  }
}
