package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.Heights;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * The writes that replace some stored blocks of one document with their stubs or their originals.
 * The CIDs, ordinals and heads do not change. One instance covers a limited amount of data, so a
 * long history needs several. Must be used only on the engine thread.
 */
public final class BlockReplacement {
  /** The size of the blocks after which a replacement ends, in bytes. */
  private static final long BYTES_MAX = 4 << 20;

  private final DocumentId document;
  private final UnaryOperator<SignedBlock> replace;
  private final List<IndexRow> deletedRows = new ArrayList<>();
  private final List<Long> removedPacks = new ArrayList<>();
  private final List<PackStore.NewPack> addedPacks = new ArrayList<>();
  private final List<SignedBlock> unpacked = new ArrayList<>();
  private final List<Block> before = new ArrayList<>();
  private final List<Block> after = new ArrayList<>();

  /** The consecutive blocks of the next pack, and the ordinal of the first one. */
  private final List<SignedBlock> run = new ArrayList<>();

  private long runStart;
  private long runBytes;
  private long bytesRead;
  private OptionalLong next = OptionalLong.empty();

  private BlockReplacement(DocumentId document, UnaryOperator<SignedBlock> replace) {
    this.document = document;
    this.replace = replace;
  }

  /**
   * Visits the blocks with the given heights in the order of their arrival.
   *
   * @param from 0, or the {@link #next} ordinal of the previous replacement
   * @param replace returns the replacement of a block, or the same object to leave the block
   *     unchanged
   * @throws CorruptDataException if a block is unreadable
   */
  public static BlockReplacement of(
      LocalStore local,
      DocumentId document,
      Heights heights,
      long from,
      UnaryOperator<SignedBlock> replace) {
    BlockReplacement replacement =
        new BlockReplacement(
            document,
            signed -> heights.contains(signed.block().height()) ? replace.apply(signed) : signed);
    PackIndex packs = local.rows().packs().indexOf(document);
    for (PackIndex.Extent extent : packs.extents()) {
      if (extent.firstOrdinal() + extent.blocks() > from
          && extent.heights().overlaps(heights)
          && replacement.hasCapacity(extent.firstOrdinal())) {
        replacement.visitPack(extent, packs.blocksOf(extent));
      }
    }
    replacement.closeRun();
    List<DocumentRows.BlockPosition> positions = local.rows().unpackedBlocks(document);
    // A height is never less than the sequence number, so these blocks need not be read.
    positions.removeIf(position -> position.tip().seq() > heights.highest());
    for (DocumentRows.BlockPosition position : positions) {
      if (position.ordinal() >= Math.max(1, from) && replacement.hasCapacity(position.ordinal())) {
        replacement.visitUnpacked(local.blocks().require(document, position.tip().cid()));
      }
    }
    // Repaired blocks have the ordinal 0, at which no replacement can continue. The last
    // replacement visits them.
    for (DocumentRows.BlockPosition position : positions) {
      if (position.ordinal() == 0 && replacement.next.isEmpty()) {
        replacement.visitUnpacked(local.blocks().require(document, position.tip().cid()));
      }
    }
    return replacement;
  }

  private boolean hasCapacity(long ordinal) {
    if (bytesRead >= BYTES_MAX && next.isEmpty()) {
      next = OptionalLong.of(ordinal);
    }
    return next.isEmpty();
  }

  private SignedBlock visit(SignedBlock stored) {
    SignedBlock replacement = replace.apply(stored);
    bytesRead += stored.block().length();
    if (replacement.block().isStub() != stored.block().isStub()) {
      before.add(stored.block());
      after.add(replacement.block());
    }
    return replacement;
  }

  private void visitUnpacked(SignedBlock stored) {
    SignedBlock replacement = visit(stored);
    if (replacement.block().isStub() != stored.block().isStub()) {
      unpacked.add(replacement);
    }
  }

  private void visitPack(PackIndex.Extent extent, List<SignedBlock> stored) {
    int replacedBefore = before.size();
    List<SignedBlock> blocks = new ArrayList<>(stored.size());
    stored.forEach(signed -> blocks.add(visit(signed)));
    if (before.size() == replacedBefore) {
      return;
    }
    deletedRows.addAll(PackStore.delete(document, extent.firstOrdinal(), extent.parts()));
    removedPacks.add(extent.firstOrdinal());
    for (int i = 0; i < blocks.size(); i++) {
      addToRun(extent.firstOrdinal() + i, blocks.get(i));
    }
  }

  private void addToRun(long ordinal, SignedBlock signed) {
    int size = PackRules.packedSize(signed);
    if (ordinal != runStart + run.size()
        || run.size() == PackRules.BLOCKS_MAX
        || runBytes + size > PackRules.BYTES_MAX) {
      closeRun();
      runStart = ordinal;
    }
    run.add(signed);
    runBytes += size;
  }

  private void closeRun() {
    if (!run.isEmpty()) {
      addedPacks.add(PackStore.NewPack.encode(document, runStart, run));
    }
    run.clear();
    runBytes = 0;
  }

  /**
   * Returns the ordinal at which the next replacement continues, or empty if all blocks were
   * visited.
   */
  public OptionalLong next() {
    return next;
  }

  /** Returns the size of the visited blocks, in bytes. */
  public long bytesRead() {
    return bytesRead;
  }

  /** Returns the blocks that are replaced. */
  public List<Block> before() {
    return before;
  }

  /** Returns the replacements, in the same order. */
  public List<Block> after() {
    return after;
  }

  public Batch toBatch(UnpackedBlocks stored) {
    List<Batch> parts = new ArrayList<>();
    parts.add(new Batch(List.of(), List.of(), deletedRows, List.of(stored.enableStubs())));
    addedPacks.forEach(pack -> parts.add(pack.toBatch(document)));
    parts.add(stored.replace(document, unpacked));
    return Batch.of(parts);
  }

  /** Updates the caches of the packs after the batch has become durable. */
  public void onWritten(PackStore packs) {
    if (!removedPacks.isEmpty()) {
      packs.onReplaced(document, removedPacks, addedPacks);
    }
  }
}
