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
import dev.pleach.port.StoreKey;
import dev.pleach.port.support.internal.StoreTables;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Stores the data of a web page durably in four files. The layout is described in
 * docs/spec/store-format.md.
 *
 * <p>This class meets the contract of {@link Store}, except that it is not thread-safe. Visitors
 * may call the store. Memory use is bounded, regardless of the amount of stored data. After a
 * failed write, the store continues to work as soon as the files are writable again. Commits inside
 * {@link Receipts#run} become durable together, when that method returns.
 */
public final class PageStore implements Store {
  /** The names of the files, in the order in which {@link #open} expects them. */
  public static final List<String> FILES = List.of("manifest-0", "manifest-1", "log", "segments");

  /** The key of the flag which records that removed documents may still be in the files. */
  private static final byte[] COMPACTION_DUE_KEY = {1};

  private final LsmTree tree;
  private final StoreTables<Table> tables;
  private final PageBlockStore blocks;
  private final DeferredTasks deferred;
  private Optional<Receipts> receipts = Optional.empty();
  private Runnable onRemoval = () -> {};
  private long removals;

  private PageStore(LsmTree tree) {
    this.tree = tree;
    tables = new StoreTables<>(tree, Table.HEADS, Table.INDEXES, Table.STATES);
    blocks = new PageBlockStore(tree);
    deferred = new DeferredTasks(tree::isDurable);
  }

  /**
   * Opens the store in the given files, or creates a store if the files are empty.
   *
   * @param files one file for each name in {@link #FILES}; no other code may write to the files,
   *     and {@link #close} closes them
   * @throws dev.pleach.port.CorruptDataException if the files are corrupt
   * @throws dev.pleach.port.StoreException if the files were written by a later version, or cannot
   *     be read or written
   */
  public static PageStore open(List<DiskFile> files) {
    return open(files, Limits.DEFAULTS);
  }

  /**
   * Opens or creates a store like {@link #open(List)}. A store that is created with a key is
   * encrypted.
   *
   * @throws dev.pleach.port.WrongPasswordException if the key is wrong or missing, or if a key is
   *     given for an unencrypted store; the files are unchanged
   */
  public static PageStore open(List<DiskFile> files, Optional<StoreKey> key) {
    return open(files, Limits.DEFAULTS, key);
  }

  static PageStore open(List<DiskFile> files, Limits limits) {
    return open(files, limits, Optional.empty());
  }

  static PageStore open(List<DiskFile> files, Limits limits, Optional<StoreKey> key) {
    return new PageStore(new LsmTree(files, limits, new FileCipher(key)));
  }

  LsmTree tree() {
    return tree;
  }

  /** Returns the receipts of calls. The first use reads the receipts from the files. */
  public Receipts receipts() {
    if (receipts.isEmpty()) {
      receipts = Optional.of(new Receipts(tree));
    }
    return receipts.orElseThrow();
  }

  /**
   * Runs a task immediately, unless {@link Receipts#run} is in progress. In that case the task runs
   * after the commits have become durable, or never if the flush fails. Tasks run in order. Call
   * {@link Receipts#run} from such a task, because deferred tasks run when another task has ended.
   */
  public void whenDurable(Runnable task) {
    deferred.run(task);
  }

  /** Starts a compaction that also removes the results in receipts. */
  Compaction beginCompaction() {
    tree.runCompactionStep(() -> receipts().discardResults());
    return tree.compaction();
  }

  @Override
  public CommitResult commit(Batch batch) {
    tree.checkOpen();
    for (HeadMove move : batch.headMoves()) {
      Frontier actual = tables.heads(move.document());
      if (!actual.equals(move.expected())) {
        return new CommitResult.HeadsMoved(move.document(), actual);
      }
    }
    tree.prepareWrite();
    List<Entry> entries = entries(batch);
    if (!entries.isEmpty()) {
      tree.write(entries);
    }
    if (removesDocuments(batch)) {
      removals++;
      onRemoval.run();
    }
    return new CommitResult.Committed();
  }

  /**
   * Returns true if a batch removes a document. Dropped blocks do not indicate a removal, because
   * packing a history also drops blocks.
   */
  private static boolean removesDocuments(Batch batch) {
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
      add(entries, Table.BLOCKS, PageBlockStore.key(dropped), Optional.empty());
    }
    if (removesDocuments(batch)) {
      add(entries, Table.METADATA, COMPACTION_DUE_KEY, Optional.of(new byte[0]));
    }
    return entries;
  }

  private void add(List<Entry> entries, Table table, byte[] key, Optional<byte[]> value) {
    byte[] full = table.key(key);
    entries.add(
        value.map(bytes -> Entry.value(full, bytes.clone())).orElseGet(() -> tree.tombstone(full)));
  }

  /**
   * Adds entries for blocks. Skips unsigned blocks that are already stored, so that a stored
   * signature is preserved.
   */
  private void addBlocks(List<Entry> entries, List<SignedBlock> added) {
    Set<Cid> seen = new HashSet<>();
    for (SignedBlock block : added) {
      Cid cid = block.block().cid();
      boolean isFirst = seen.add(cid);
      if (block.signature().isPresent() || isFirst && !blocks.isIntact(cid)) {
        add(
            entries,
            Table.BLOCKS,
            PageBlockStore.key(cid),
            Optional.of(PageBlockStore.value(block)));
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
    return tree.maintenanceFailure();
  }

  /**
   * Compacts the store, and blocks all other calls in the meantime. {@link Compactor} lets other
   * calls run between the steps.
   */
  @Override
  public void compact() {
    Compaction compaction = beginCompaction();
    boolean hasMore = true;
    while (hasMore) {
      hasMore = compaction.step();
    }
    onCompacted(removals);
  }

  /** Sets the listener for commits that remove documents, and replaces the previous listener. */
  void onRemoval(Runnable listener) {
    onRemoval = listener;
  }

  /** Returns the number of commits that have removed documents since the store was opened. */
  long removals() {
    return removals;
  }

  /** Returns true if documents were removed since the start of the last completed compaction. */
  boolean isCompactionDue() {
    return tree.get(Table.METADATA, COMPACTION_DUE_KEY, () -> "the compaction flag").isPresent();
  }

  /**
   * Records that a compaction has completed.
   *
   * @param removalsBefore the value of {@link #removals} when the compaction started
   */
  void onCompacted(long removalsBefore) {
    if (removals == removalsBefore && isCompactionDue()) {
      tree.prepareWrite();
      tree.write(List.of(tree.tombstone(Table.METADATA.key(COMPACTION_DUE_KEY))));
    }
  }

  @Override
  public OptionalLong bytes() {
    return OptionalLong.of(tree.fileBytes());
  }

  @Override
  public void close() {
    tree.close();
  }
}
