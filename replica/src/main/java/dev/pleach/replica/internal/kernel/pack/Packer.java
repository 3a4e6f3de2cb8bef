package dev.pleach.replica.internal.kernel.pack;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.BlockColumns;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.DocumentRows.BlockPosition;
import dev.pleach.replica.internal.kernel.store.PackIndex;
import dev.pleach.replica.internal.kernel.store.PackRules;
import dev.pleach.replica.internal.kernel.store.PackStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Moves the blocks of a document from individual records into {@link PackStore}, one pack at a
 * time. Small packs are merged with the next pack, so that each pack is at least twice as large as
 * its successor and a block is rewritten only a few times. A pack is built in steps, each of which
 * fits into one time slice. Must be used only on the engine thread.
 */
final class Packer {
  /**
   * The minimum number of blocks for a pack. Fewer blocks are packed only if there are at least two
   * and they total {@link #BYTES_MIN}.
   */
  private final int blocksMin;

  static final int BYTES_MIN = 32 << 10;

  /** The size of a new block that makes a document with few blocks a candidate for packing. */
  private static final int LARGE_BLOCK_BYTES = 8 << 10;

  private final Store store;
  private final DocumentRows rows;
  private final EngineExecutor executor;

  /** The document that is being packed. Its next steps are in {@link #steps}. */
  private @Nullable DocumentId current;

  private final ArrayDeque<Runnable> steps = new ArrayDeque<>();

  private boolean isBuilding;

  /** The remaining blocks of the current document that are not in a pack. */
  private List<BlockPosition> unpacked = List.of();

  Packer(Store store, DocumentRows rows, EngineExecutor executor, int blocksMin) {
    this.blocksMin = blocksMin;
    this.store = store;
    this.rows = rows;
    this.executor = executor;
  }

  /** Consecutive blocks, and the ordinal of the first one. */
  private record Run(long first, List<SignedBlock> blocks) {
    long end() {
      return first + blocks.size();
    }

    /**
     * Returns the fraction of a pack that these blocks fill, by count or by size, whichever is
     * greater.
     */
    double fullness() {
      long bytes = 0;
      for (SignedBlock signed : blocks) {
        bytes += PackRules.packedSize(signed);
      }
      return PackRules.fullness(blocks.size(), bytes);
    }
  }

  /** The pack that replaces a run, and the preceding packs that were merged into it. */
  private record MergedPack(
      Run run, Run merged, List<PackStore.Row> preceding, PackStore.Row pack) {}

  /**
   * Performs the next step of packing a document's unpacked blocks, if there are enough of them for
   * a pack. Call this method repeatedly until it returns false. If a step throws, the next call
   * starts again from the beginning.
   *
   * @return false if nothing is left to do
   */
  boolean packNext(DocumentId document) {
    if (!document.equals(current)) {
      steps.clear();
      steps.add(() -> mergeSmallPacks(document, 0));
    }
    current = null;
    isBuilding = false;
    steps.remove().run();
    if (steps.isEmpty()) {
      unpacked = List.of(); // Even an empty sublist retains the whole list.
      return false;
    }
    current = document;
    return true;
  }

  /**
   * Discards the blocks that were read for a document, because the stored blocks are about to
   * change.
   */
  void restart(DocumentId document) {
    if (document.equals(current)) {
      current = null;
      isBuilding = false;
    }
  }

  /** Returns true while a pack has been started but not written. */
  boolean isBuilding() {
    return isBuilding;
  }

  private void enqueueStep(Runnable step) {
    steps.add(step);
    isBuilding = true;
  }

  /** Returns true if this block may give its document enough blocks for a pack. */
  boolean mayBeEnough(Block block) {
    return block.height() >= blocksMin
        || (block.height() > 1 && block.length() >= LARGE_BLOCK_BYTES);
  }

  /**
   * Merges the next group of small packs from an ordinal on, or continues with the unpacked blocks.
   */
  private void mergeSmallPacks(DocumentId document, long from) {
    PackIndex index = rows.packs().indexOf(document);
    List<PackIndex.Extent> group =
        index.isIntact() ? PackRules.nextGroupToMerge(index.extents(), from) : List.of();
    if (group.isEmpty()) {
      listUnpacked(document);
      return;
    }
    long first = group.get(0).firstOrdinal();
    long end = group.get(group.size() - 1).end();
    List<PackStore.Row> replaced = rows.packs().rows(document, first, end);
    List<SignedBlock> blocks = new ArrayList<>();
    replaced.forEach(row -> blocks.addAll(readIfIntact(document, row)));
    if (blocks.size() != end - first) {
      rows.packs().invalidate(document);
      throw new CorruptDataException("a pack cannot be read; run verify");
    }
    encode(document, new Run(end, List.of()), new Run(first, blocks), replaced);
  }

  private void listUnpacked(DocumentId document) {
    // The list is built once, however many packs result from it. Blocks that a peer has resent for
    // a corrupt pack have the ordinal 0, and therefore no position among the other blocks.
    unpacked =
        rows.unpackedBlocks(document).stream().filter(placed -> placed.ordinal() > 0).toList();
    if (unpacked.size() >= blocksMin || areLargeEnough(document)) {
      enqueueStep(() -> readRun(document, new ArrayList<>(), 0));
    }
  }

  /** Returns true if the few unpacked blocks are large enough to justify a pack. */
  private boolean areLargeEnough(DocumentId document) {
    long bytes = 0;
    for (int i = 0; unpacked.size() > 1 && i < unpacked.size() && bytes < BYTES_MIN; i++) {
      bytes +=
          rows.unpacked()
              .get(document, unpacked.get(i).tip().cid())
              .map(PackRules::packedSize)
              .orElse(0);
    }
    return bytes >= BYTES_MIN;
  }

  /** Reads blocks from the oldest up to the first gap, or until a pack is full. */
  private void readRun(DocumentId document, List<SignedBlock> blocks, int bytesBefore) {
    int bytes = bytesBefore;
    int minimumCount = blocks.size() + blocksMin; // also on close, when everything runs in one task
    Optional<SignedBlock> next = nextBlock(document, blocks.size(), bytes);
    while (next.isPresent() && (blocks.size() < minimumCount || !executor.isTimeUp())) {
      blocks.add(next.get());
      bytes += PackRules.packedSize(next.get());
      next = nextBlock(document, blocks.size(), bytes);
    }
    int bytesRead = bytes;
    if (next.isPresent()) {
      enqueueStep(() -> readRun(document, blocks, bytesRead));
    } else if (!blocks.isEmpty()) {
      Run run = new Run(unpacked.get(0).ordinal(), blocks);
      enqueueStep(() -> buildPack(document, run));
    }
  }

  /**
   * Returns the block that follows the given number of oldest blocks, if it fits into the same
   * pack.
   */
  private Optional<SignedBlock> nextBlock(DocumentId document, int count, int bytes) {
    return count < Math.min(unpacked.size(), PackRules.BLOCKS_MAX)
            && unpacked.get(count).ordinal() == unpacked.get(0).ordinal() + count
        ? rows.unpacked()
            .get(document, unpacked.get(count).tip().cid())
            .filter(signed -> bytes + PackRules.packedSize(signed) <= PackRules.BYTES_MAX)
        : Optional.empty();
  }

  private void buildPack(DocumentId document, Run run) {
    List<PackStore.Row> preceding = new ArrayList<>();
    encode(document, run, mergeWithPreceding(document, run, preceding), preceding);
  }

  private void encode(DocumentId document, Run run, Run joined, List<PackStore.Row> preceding) {
    Run merged = new Run(joined.first(), PackRules.removeRedundantSignatures(joined.blocks()));
    enqueueStep(
        () -> {
          PackStore.Row pack =
              new PackStore.Row(merged.first(), BlockColumns.write(merged.blocks()));
          enqueueStep(() -> verify(document, new MergedPack(run, merged, preceding, pack)));
        });
  }

  /**
   * Merges a run with the directly preceding packs that are not much larger, and adds the deletions
   * of their rows.
   */
  private Run mergeWithPreceding(DocumentId document, Run run, List<PackStore.Row> replaced) {
    PackIndex index = rows.packs().indexOf(document);
    List<PackIndex.Extent> preceding =
        index.isIntact()
            ? index.extents().stream().filter(pack -> pack.firstOrdinal() < run.first()).toList()
            : List.of();
    Run joined = run;
    for (int i = preceding.size() - 1; i >= 0 && joined.fullness() < 1; i--) {
      long first = preceding.get(i).firstOrdinal();
      List<PackStore.Row> found = rows.packs().rows(document, first, first + 1);
      if (found.isEmpty()) {
        return joined;
      }
      PackStore.Row row = found.get(0);
      if (row.columns().length >= 2 * joined.fullness() * PackRules.BYTES_MAX) {
        return joined; // its compressed size already shows that it is much larger
      }
      Run last = new Run(row.firstOrdinal(), readIfIntact(document, row));
      List<SignedBlock> blocks = new ArrayList<>(last.blocks());
      blocks.addAll(joined.blocks());
      Run both = new Run(last.first(), blocks);
      if (last.end() != joined.first()
          || last.fullness() >= 2 * joined.fullness()
          || both.fullness() > 1) {
        return joined;
      }
      replaced.add(row);
      joined = both;
    }
    return joined;
  }

  /**
   * Returns the blocks of a pack, or an empty list if the pack is corrupt. A corrupt pack is left
   * unchanged, and a later read reports it.
   */
  private static List<SignedBlock> readIfIntact(DocumentId document, PackStore.Row row) {
    try {
      return BlockColumns.read(document, row.columns());
    } catch (MalformedException _) {
      return List.of();
    }
  }

  private void verify(DocumentId document, MergedPack built) {
    if (!BlockColumns.read(document, built.pack().columns()).equals(built.merged().blocks())) {
      throw new IllegalStateException(
          "blocks of " + document + " differ after packing and unpacking");
    }
    enqueueStep(() -> write(document, built));
  }

  private void write(DocumentId document, MergedPack built) {
    rows.packs().resolveInDoubtWrites();
    if (!isCurrent(document, built)) {
      return;
    }
    List<IndexRow> changes = new ArrayList<>();
    built.preceding().forEach(row -> changes.addAll(PackStore.delete(document, row)));

    for (SignedBlock signed : built.run().blocks()) {
      changes.add(DocumentRows.deleteSeq(document, signed.block().tip()));
    }
    Batch deletions = new Batch(List.of(), List.of(), changes, List.of());
    var pack = new PackStore.NewPack(built.pack(), built.merged().blocks());
    try {
      store.commit(
          Batch.of(
              List.of(
                  deletions,
                  pack.toBatch(document),
                  rows.unpacked().deleteRead(document, built.run().blocks()))));
    } catch (RuntimeException e) {
      rows.packs().onWriteFailed(document, pack);
      throw e;
    }
    rows.packs()
        .onReplaced(
            document,
            built.preceding().stream().map(PackStore.Row::firstOrdinal).toList(),
            List.of(pack));
    if (built.run().blocks().isEmpty()) {
      enqueueStep(() -> mergeSmallPacks(document, built.merged().end()));
    } else {
      unpacked = unpacked.subList(built.run().blocks().size(), unpacked.size());
      enqueueStep(() -> readRun(document, new ArrayList<>(), 0));
    }
    isBuilding = false;
  }

  /**
   * Returns false if the blocks were removed, or a commit has packed them, since they were read.
   */
  private boolean isCurrent(DocumentId document, MergedPack built) {
    Run run = built.run();
    List<PackStore.Row> stored = rows.packs().rows(document, built.merged().first(), run.end());
    return rows.entry(document).filter(entry -> entry.ordinal() >= run.end() - 1).isPresent()
        && (run.blocks().isEmpty() || rows.isUnpacked(document, run.blocks().get(0).block().tip()))
        && stored.size() == built.preceding().size()
        && stored.stream()
            .allMatch(
                row ->
                    built.preceding().stream()
                        .anyMatch(read -> Arrays.equals(read.columns(), row.columns())));
  }
}
