package dev.pleach.replica.internal.kernel.migration;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.commit.WriteBatch;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.StoredSignatureBlocks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a store from format 1 to format 2 by adding excluded blocks back to their documents. In
 * format 1, the blocks that an author wrote after forking its chain were excluded from their
 * document, unless another author had built on them. In format 2, every block takes effect. The
 * excluded blocks are still in the store, listed in two tables that format 2 does not have.
 *
 * <p>The migration processes one document at a time, in batches, so its memory is bounded by the
 * CIDs of one document's blocks. An interrupted migration is simply run again.
 *
 * <p>Not thread-safe. Must run before anything else uses the store.
 */
public final class ExcludedBlockMigration {
  private static final Logger LOG = LoggerFactory.getLogger(ExcludedBlockMigration.class);

  /**
   * The table of excluded blocks. Key: document id (32), author (32), sequence number (4), digest
   * (32).
   */
  static final String TABLE = StoreSchema.Tables.OLD_EXCLUDED_BLOCKS;

  /**
   * The table of the blocks that excluded blocks were missing. Key: document id (32), digest (32),
   * digest (32).
   */
  static final String MISSING_TABLE = StoreSchema.Tables.OLD_MISSING_BLOCKS;

  /** The name prefix of the state records that contain fork proofs. */
  public static final String PROOF_PREFIX = StoreSchema.Records.OLD_FORK_PROOFS;

  private static final int ID_BYTES = 32;
  private static final int ROWS_PER_BATCH = 4_096;
  private static final int BLOCKS_PER_BATCH = 1_024;
  private static final long BYTES_PER_BATCH = 4 << 20;

  private final LogicalStore store;
  private final DocumentRows rows;
  private long blocks;
  private long documents;

  private ExcludedBlockMigration(Store source) {
    this.store = LogicalStore.expanded(source);
    this.rows = new DocumentRows(store);
  }

  /** Adds the excluded blocks back to their documents, if there are any. */
  public static void migrate(Store store) {
    new ExcludedBlockMigration(store).run();
  }

  private record BlockAtHeight(long height, Cid cid) {}

  private void run() {
    Optional<byte[]> next = firstKey(TABLE);
    List<StateRecord> proofs = proofDeletions();
    if (next.isEmpty() && proofs.isEmpty()) {
      return;
    }
    while (next.isPresent()) {
      DocumentId document = DocumentId.of(Arrays.copyOf(next.get(), ID_BYTES));
      rows.entry(document).ifPresent(entry -> migrate(document, entry.name()));
      clear(TABLE, document.bytes());
      next = firstKey(TABLE);
    }
    clear(MISSING_TABLE, new byte[0]);
    deleteEmptyDocuments();
    if (!proofs.isEmpty()) {
      store.commit(Batch.ofStates(proofs)); // last, because they mark the migration as unfinished
    }
    if (blocks > 0) {
      LOG.info("restored {} excluded blocks of {} documents", blocks, documents);
    }
  }

  private Optional<byte[]> firstKey(String table) {
    return keys(table, new byte[0], 1).stream().findFirst();
  }

  private List<byte[]> keys(String table, byte[] prefix, int limit) {
    List<byte[]> found = new ArrayList<>();
    IndexStore index = store.indexes();
    index.scan(
        table,
        prefix,
        prefix,
        (key, value) -> {
          found.add(key);
          return found.size() < limit;
        });
    return found;
  }

  private void migrate(DocumentId document, DocumentName name) {
    List<BlockAtHeight> excluded = new ArrayList<>();
    for (byte[] key : keys(TABLE, document.bytes(), Integer.MAX_VALUE)) {
      Cid cid = DocumentRows.cidOfBlockKey(key);
      read(cid).ifPresent(signed -> excluded.add(new BlockAtHeight(signed.block().height(), cid)));
    }
    excluded.sort(
        Comparator.comparingLong(BlockAtHeight::height)); // dependencies have a lower height
    long before = blocks;
    int next = 0;
    while (next < excluded.size()) {
      WriteBatch batch = new WriteBatch(store, rows, new StoredSignatureBlocks(rows));
      long bytes = 0;
      while (next < excluded.size()
          && batch.blockCount() < BLOCKS_PER_BATCH
          && bytes < BYTES_PER_BATCH) {
        Optional<SignedBlock> signed = read(excluded.get(next++).cid());
        if (signed.isPresent() && isComplete(batch, signed.get().block())) {
          batch.add(name, signed.get());
          bytes += signed.get().block().length();
          blocks++;
        }
      }
      commit(batch);
    }
    documents += blocks > before ? 1 : 0;
  }

  /** Reads a block. Returns empty for a corrupt block, which is left unchanged. */
  private Optional<SignedBlock> read(Cid cid) {
    try {
      return store.blocks().get(cid);
    } catch (CorruptDataException e) {
      LOG.warn("excluded block {} cannot be read: {}", cid, e.getMessage());
      return Optional.empty();
    }
  }

  private static boolean isComplete(WriteBatch batch, Block block) {
    DocumentId document = block.document();
    return !batch.contains(document, block.cid())
        && block.links().stream().allMatch(link -> batch.contains(document, link))
        && BlockStructure.check(block, link -> batch.block(document, link).orElseThrow()).isEmpty();
  }

  private void commit(WriteBatch batch) {
    if (!batch.isEmpty()
        && store.commit(batch.toBatch()) instanceof CommitResult.HeadsMoved moved) {
      throw new IllegalStateException(
          "heads of "
              + moved.document()
              + " changed during the migration: something else is writing to the store");
    }
  }

  /**
   * Deletes the entries of documents without heads. Format 1 recorded documents in which all blocks
   * were excluded, but for peers such documents do not exist here.
   */
  private void deleteEmptyDocuments() {
    List<IndexRow> deletions = new ArrayList<>();
    rows.forEachEntry(
        (document, entry) -> {
          if (store.heads().heads(document).isEmpty()) {
            deletions.addAll(DocumentRows.deleteEntry(document, entry.name().scope()));
          }
        });
    if (!deletions.isEmpty()) {
      write(deletions);
    }
  }

  private void clear(String table, byte[] prefix) {
    List<byte[]> keys = keys(table, prefix, ROWS_PER_BATCH);
    while (!keys.isEmpty()) {
      write(keys.stream().map(key -> IndexRow.delete(table, key)).toList());
      keys = keys(table, prefix, ROWS_PER_BATCH);
    }
  }

  /** Returns the records that delete the fork proofs. */
  private List<StateRecord> proofDeletions() {
    List<StateRecord> proofs = new ArrayList<>();
    store.states().forEach(PROOF_PREFIX, (name, value) -> proofs.add(StateRecord.delete(name)));
    return proofs;
  }

  private void write(List<IndexRow> changes) {
    store.commit(new Batch(List.of(), List.of(), changes, List.of()));
  }
}
