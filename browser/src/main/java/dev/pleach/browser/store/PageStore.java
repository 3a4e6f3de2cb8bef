package dev.pleach.browser.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.HeadMove;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.support.StoreTables;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The durable store of a web page, over four files. Layout: docs/STORE.md.
 *
 * <p>It keeps all promises of {@link Store} but one: a single thread uses it. Visitors may call it.
 * Memory is bounded, however much is stored. After a failed write it goes on as soon as the files
 * can be written again.
 */
public final class PageStore implements Store {
  /** What the files are called, in the order in which {@link #open} takes them. */
  public static final List<String> FILES = List.of("manifest-0", "manifest-1", "log", "segments");

  /** The key of the note that documents were removed which may be in the files still. */
  private static final byte[] DUE = {1};

  private final Engine engine;
  private final StoreTables<Table> tables;
  private final PageBlocks blocks;
  private Runnable onRemoval = () -> {};
  private long removals;

  private PageStore(Engine engine) {
    this.engine = engine;
    tables = new StoreTables<>(engine, Table.HEADS, Table.INDEXES, Table.STATES);
    blocks = new PageBlocks(engine);
  }

  /**
   * Opens the store that lies in some files, or makes one if they are empty.
   *
   * @param files one for each name in {@link #FILES}, which nobody else writes; {@link #close}
   *     closes them
   * @throws dev.pleach.port.CorruptDataException if they are damaged
   * @throws dev.pleach.port.StoreException if they were written by a later version, or cannot be
   *     read or written
   */
  public static PageStore open(List<DiskFile> files) {
    return open(files, Limits.USUAL);
  }

  static PageStore open(List<DiskFile> files, Limits limits) {
    return new PageStore(new Engine(files, limits));
  }

  Engine engine() {
    return engine;
  }

  @Override
  public CommitResult commit(Batch batch) {
    engine.checkOpen();
    for (HeadMove move : batch.headMoves()) {
      Frontier actual = tables.heads(move.document());
      if (!actual.equals(move.expected())) {
        return new CommitResult.HeadsMoved(move.document(), actual);
      }
    }
    engine.prepare();
    List<Entry> entries = entries(batch);
    if (!entries.isEmpty()) {
      engine.write(entries);
    }
    if (isRemoving(batch)) {
      removals++;
      onRemoval.run();
    }
    return new CommitResult.Committed();
  }

  /** Dropped blocks are no sign of it: packing a history drops them too. */
  private static boolean isRemoving(Batch batch) {
    return batch.headMoves().stream().anyMatch(move -> move.next().isEmpty());
  }

  private List<Entry> entries(Batch batch) {
    List<Entry> entries = new ArrayList<>();
    addBlocks(entries, batch.blocks());
    for (HeadMove move : batch.headMoves()) {
      Optional<byte[]> heads =
          Optional.of(move.next()).filter(next -> !next.isEmpty()).map(Frontier::digests);
      add(entries, Table.HEADS, move.document().bytes(), heads);
    }
    for (IndexRow row : batch.indexRows()) {
      add(entries, Table.INDEXES, StoreTables.indexKey(row.index(), row.key()), row.value());
    }
    for (StateRecord state : batch.states()) {
      add(entries, Table.STATES, StoreTables.stateKey(state.name()), state.value());
    }
    for (Cid dropped : batch.dropped()) {
      add(entries, Table.BLOCKS, PageBlocks.key(dropped), Optional.empty());
    }
    if (isRemoving(batch)) {
      add(entries, Table.NOTES, DUE, Optional.of(new byte[0]));
    }
    return entries;
  }

  private void add(List<Entry> entries, Table table, byte[] key, Optional<byte[]> value) {
    byte[] full = table.key(key);
    entries.add(
        value
            .map(bytes -> Entry.value(full, bytes.clone()))
            .orElseGet(() -> engine.deletion(full)));
  }

  /** Leaves out unsigned blocks that are here, so that a signature that is there stays. */
  private void addBlocks(List<Entry> entries, List<SignedBlock> added) {
    Set<Cid> seen = new HashSet<>();
    for (SignedBlock block : added) {
      Cid cid = block.block().cid();
      boolean isFirst = seen.add(cid);
      if (block.signature().isPresent() || isFirst && !blocks.isSound(cid)) {
        add(entries, Table.BLOCKS, PageBlocks.key(cid), Optional.of(PageBlocks.value(block)));
      }
    }
  }

  @Override
  public BlockStore blocks() {
    return blocks;
  }

  @Override
  public HeadStore heads() {
    return tables;
  }

  @Override
  public IndexStore indexes() {
    return tables;
  }

  @Override
  public StateStore states() {
    return tables;
  }

  @Override
  public Optional<String> trouble() {
    return engine.trouble();
  }

  /** Others wait meanwhile; {@link Compactor} lets them have their turns. */
  @Override
  public void compact() {
    Compaction compaction = engine.compaction();
    boolean hasMore = true;
    while (hasMore) {
      hasMore = compaction.step();
    }
    compacted(removals);
  }

  /** Tells of each commit that removes documents, in place of whoever was told before. */
  void onRemoval(Runnable listener) {
    onRemoval = listener;
  }

  /** Returns how many commits have removed documents since the store was opened. */
  long removals() {
    return removals;
  }

  /** Returns true if documents were removed since the last compaction that ended has begun. */
  boolean isCompactionDue() {
    return engine.get(Table.NOTES, DUE, () -> "the note on compaction").isPresent();
  }

  /** A compaction has ended, which began at this number of {@link #removals}. */
  void compacted(long removalsBefore) {
    if (removals == removalsBefore && isCompactionDue()) {
      engine.prepare();
      engine.write(List.of(engine.deletion(Table.NOTES.key(DUE))));
    }
  }

  @Override
  public OptionalLong bytes() {
    return OptionalLong.of(engine.fileBytes());
  }

  @Override
  public void close() {
    engine.close();
  }
}
