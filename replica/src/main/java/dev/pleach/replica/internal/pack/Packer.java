package dev.pleach.replica.internal.pack;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.BlockColumns;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.DocumentRows.Placed;
import dev.pleach.replica.internal.store.Packs;
import dev.pleach.replica.internal.store.StoreFormat;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Moves blocks of a document from records of their own into packs ({@link Packs}), one pack at a
 * time. Small packs are joined with the next: each is at least twice as large as the one after it,
 * so that a block is written again a few times at most. A pack is made in steps, each as short as a
 * task should be. For the engine's lane alone.
 */
final class Packer {
  /** Fewer blocks are not worth packing, unless they are several and have so many bytes. */
  static final int BLOCKS_MIN = 64;

  static final int BYTES_MIN = 32 << 10;

  /** A document with few blocks is looked at when it is given one of so many bytes. */
  private static final int LONG_BYTES = 8 << 10;

  /** What a pack holds at most: it is read whole, and is lost whole if it is damaged. */
  private static final int BLOCKS_MAX = 4_096;

  static final int BYTES_MAX = 1 << 20;

  /** About what names and numbers take of a block; in columns they take next to nothing. */
  private static final int FIELDS_BYTES = 128;

  /** Blocks of a chain for which one signature stands: peers take in so many at a time. */
  private static final int SIGNED_EVERY = 256;

  private final Store store;
  private final DocumentRows rows;
  private final EngineExecutor lane;

  /** The document that is being packed, and what is to be done next for it. */
  private @Nullable DocumentId current;

  private final ArrayDeque<Runnable> steps = new ArrayDeque<>();

  private boolean isMaking;

  /** What is left of its blocks that are in no pack. */
  private List<Placed> loose = List.of();

  Packer(Store store, DocumentRows rows, EngineExecutor lane) {
    this.store = store;
    this.rows = rows;
    this.lane = lane;
  }

  /** Blocks that follow each other, the first of which has this ord. */
  private record Run(long first, List<SignedBlock> blocks) {
    long end() {
      return first + blocks.size();
    }

    /** Returns the part of a pack that they fill, by their number or by their bytes. */
    double fullness() {
      long bytes = 0;
      for (SignedBlock signed : blocks) {
        bytes += weight(signed);
      }
      return Math.max((double) blocks.size() / BLOCKS_MAX, (double) bytes / BYTES_MAX);
    }
  }

  /** What replaces a run: the pack, and the packs before it that were joined with it. */
  private record Joined(Run run, Run whole, List<IndexRow> before, Packs.Row pack) {}

  /**
   * Does the next step towards packs of all blocks of a document that are in none, if they are
   * enough for one. To be called again until nothing is left to do. If a step throws, the next call
   * begins anew.
   *
   * @return false if nothing is
   */
  boolean packNext(DocumentId document) {
    if (!document.equals(current)) {
      steps.clear();
      steps.add(() -> list(document));
    }
    current = null;
    isMaking = false;
    steps.remove().run();
    current = steps.isEmpty() ? null : document;
    return current != null;
  }

  /** True while a pack is begun and not written. */
  boolean isMaking() {
    return isMaking;
  }

  private void then(Runnable step) {
    steps.add(step);
    isMaking = true;
  }

  /** True if a block may be the one with which its document has enough for a pack. */
  static boolean mayBeEnough(Block block) {
    return block.height() >= BLOCKS_MIN || (block.height() > 1 && block.length() >= LONG_BYTES);
  }

  private void list(DocumentId document) {
    // A long list is made once, however many packs come of it. Blocks that a peer has brought back
    // for a damaged pack have the ord 0, and no place among the others.
    loose = rows.loose(document).stream().filter(placed -> placed.ord() > 0).toList();
    if (loose.size() >= BLOCKS_MIN || areLong()) {
      then(() -> read(document, new ArrayList<>(), 0));
    }
  }

  /** True if the few blocks that are in no pack are worth one by their bytes. */
  private boolean areLong() {
    long bytes = 0;
    for (int i = 0; loose.size() > 1 && i < loose.size() && bytes < BYTES_MIN; i++) {
      bytes += store.blocks().get(loose.get(i).tip().cid()).map(Packer::weight).orElse(0);
    }
    return bytes >= BYTES_MIN;
  }

  /** Goes on from the oldest block to the first gap, or until a pack is full. */
  private void read(DocumentId document, List<SignedBlock> blocks, int bytesBefore) {
    int bytes = bytesBefore;
    int few = blocks.size() + BLOCKS_MIN; // also at the end, when all is done in one task
    Optional<SignedBlock> next = next(blocks.size(), bytes);
    while (next.isPresent() && (blocks.size() < few || !lane.isTimeUp())) {
      blocks.add(next.get());
      bytes += weight(next.get());
      next = next(blocks.size(), bytes);
    }
    int read = bytes;
    if (next.isPresent()) {
      then(() -> read(document, blocks, read));
    } else if (!blocks.isEmpty()) {
      Run run = new Run(loose.get(0).ord(), blocks);
      then(() -> join(document, run));
    }
  }

  /** Returns the block behind the oldest ones, if it goes into one pack with them. */
  private Optional<SignedBlock> next(int oldest, int bytes) {
    return oldest < Math.min(loose.size(), BLOCKS_MAX)
            && loose.get(oldest).ord() == loose.get(0).ord() + oldest
        ? store
            .blocks()
            .get(loose.get(oldest).tip().cid())
            .filter(signed -> bytes + weight(signed) <= BYTES_MAX)
        : Optional.empty();
  }

  /** Returns about the bytes that a block takes in columns, before they are deflated. */
  private static int weight(SignedBlock signed) {
    return Math.max(0, signed.block().length() - FIELDS_BYTES);
  }

  private void join(DocumentId document, Run run) {
    List<IndexRow> before = new ArrayList<>();
    Run joined = withSmallerBefore(document, run, before);
    Run whole = new Run(joined.first(), fewerSignatures(joined.blocks()));
    then(
        () -> {
          Packs.Row pack = new Packs.Row(whole.first(), BlockColumns.write(whole.blocks()));
          then(() -> check(document, new Joined(run, whole, before, pack)));
        });
  }

  /** Takes the packs right before a run along that are not much larger, and deletes their rows. */
  private Run withSmallerBefore(DocumentId document, Run run, List<IndexRow> changes) {
    List<Packs.Row> before =
        rows.packs().rows(document, Math.max(0, run.first() - BLOCKS_MAX), run.first());
    Run joined = run;
    for (int i = before.size() - 1; i >= 0 && joined.fullness() < 1; i--) {
      Packs.Row row = before.get(i);
      if (row.columns().length >= 2 * joined.fullness() * BYTES_MAX) {
        return joined; // it need not be read to know that it is much larger
      }
      Run last = new Run(row.first(), readable(document, row));
      List<SignedBlock> blocks = new ArrayList<>(last.blocks());
      blocks.addAll(joined.blocks());
      Run both = new Run(last.first(), blocks);
      if (last.end() != joined.first()
          || last.fullness() >= 2 * joined.fullness()
          || both.fullness() > 1) {
        return joined;
      }
      changes.addAll(Packs.delete(document, row));
      joined = both;
    }
    return joined;
  }

  /** Returns no blocks if the pack is damaged: it stays as it is, and what reads it will say so. */
  private static List<SignedBlock> readable(DocumentId document, Packs.Row row) {
    try {
      return BlockColumns.read(document, row.columns());
    } catch (MalformedException e) {
      return List.of();
    }
  }

  private void check(DocumentId document, Joined made) {
    if (!BlockColumns.read(document, made.pack().columns()).equals(made.whole().blocks())) {
      throw new IllegalStateException("blocks of " + document + " do not come back as they were");
    }
    then(() -> write(document, made));
  }

  private void write(DocumentId document, Joined made) {
    if (rows.entry(document).filter(entry -> entry.ord() >= made.run().end() - 1).isEmpty()) {
      return; // it was forgotten meanwhile
    }
    List<IndexRow> changes = new ArrayList<>(made.before());
    changes.addAll(Packs.put(document, made.pack()));
    List<Cid> dropped = new ArrayList<>();
    for (SignedBlock signed : made.run().blocks()) {
      changes.add(DocumentRows.deleteSeq(document, signed.block().tip()));
      dropped.add(signed.block().cid());
    }
    try {
      store.commit(
          new Batch(List.of(), List.of(), changes, List.of(StoreFormat.record()), dropped));
    } finally {
      rows.packs().changed(document); // a server that has gone may have written it all the same
    }
    loose = loose.subList(made.run().blocks().size(), loose.size());
    then(() -> read(document, new ArrayList<>(), 0));
    isMaking = false;
  }

  /** Blocks below a signature that is kept, up to the next. */
  private record Covered(int blocks, int bytes) {
    Covered and(SignedBlock signed) {
      return new Covered(blocks + 1, bytes + signed.block().length());
    }

    boolean isFull() {
      return blocks >= SIGNED_EVERY || bytes >= SignedBlock.UNSIGNED_BYTES_MAX;
    }
  }

  /**
   * Takes off signatures for which a later one of the same chain stands. Some are kept now and
   * then, so that peers need not hold much until they can believe it.
   */
  private static List<SignedBlock> fewerSignatures(List<SignedBlock> blocks) {
    Map<Cid, Covered> covered = new HashMap<>();
    List<SignedBlock> kept = new ArrayList<>(blocks);
    for (int i = blocks.size() - 1; i >= 0; i--) {
      SignedBlock signed = blocks.get(i);
      Optional<Covered> above = Optional.ofNullable(covered.get(signed.block().cid()));
      boolean isCovered = above.isPresent() && !above.get().isFull();
      if (isCovered) {
        kept.set(i, new SignedBlock(signed.block(), Optional.empty()));
      }
      Optional<Covered> below =
          !isCovered && signed.signature().isPresent() ? Optional.of(new Covered(0, 0)) : above;
      signed
          .block()
          .back()
          .ifPresent(back -> below.ifPresent(run -> covered.put(back, run.and(signed))));
    }
    return kept;
  }
}
