package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateRecord;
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
 * Adds the excluded blocks of format 1 back to their documents. In format 1, the blocks that an
 * author wrote after forking its chain were excluded from their document, unless another author had
 * built on them. The excluded blocks are still in the store, and two tables list them.
 *
 * <p>The conversion processes one document at a time, in batches, so its memory is bounded by the
 * CIDs of one document's blocks. Not thread-safe.
 */
final class ExcludedBlocks {
  private static final Logger LOG = LoggerFactory.getLogger(ExcludedBlocks.class);

  /**
   * The table of excluded blocks. Key: document id (32), author (32), sequence number (4), digest
   * (32).
   */
  private static final String TABLE = FormerSchema.EXCLUDED_BLOCKS;

  private static final int ID_BYTES = 32;
  private static final int BLOCKS_PER_BATCH = 1_024;
  private static final long BYTES_PER_BATCH = 4 << 20;

  private final UpgradeStore stored;
  private final LogicalStore store;
  private final DocumentRows rows;
  private long blocks;
  private long documents;

  private ExcludedBlocks(UpgradeStore stored) {
    this.stored = stored;
    this.store = LogicalStore.expanded(stored);
    this.rows = new DocumentRows(store);
  }

  /** Adds the excluded blocks back to their documents, if there are any. */
  static void restore(UpgradeStore store) {
    new ExcludedBlocks(store).run();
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
      rows.entry(document).ifPresent(entry -> restore(document, entry.name()));
      stored.deleteRows(TABLE, document.bytes());
      stored.flush();
      next = firstKey(TABLE);
    }
    stored.deleteRows(FormerSchema.MISSING_BLOCKS, new byte[0]);
    deleteEmptyDocuments();
    proofs.forEach(stored::write); // The proofs come last, because they mark unfinished work.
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
        (key, _) -> {
          found.add(key);
          return found.size() < limit;
        });
    return found;
  }

  private void restore(DocumentId document, DocumentName name) {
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
              + " changed during the upgrade: something else is writing to the store");
    }
  }

  /**
   * Deletes the entries of documents without heads. Format 1 recorded documents in which all blocks
   * were excluded, but for peers such documents do not exist here.
   */
  private void deleteEmptyDocuments() {
    stored.forEachRow(
        StoreSchema.Tables.DOCUMENTS,
        new byte[0],
        (key, entry) -> {
          DocumentId document = DocumentId.of(key);
          if (stored.heads().heads(document).isEmpty()) {
            stored.writeAtomically(
                List.of(),
                DocumentRows.deleteEntry(document, DocumentRows.readEntry(entry).name().scope()));
          }
        });
  }

  /** Returns the records that delete the fork proofs. */
  private List<StateRecord> proofDeletions() {
    List<StateRecord> proofs = new ArrayList<>();
    store
        .states()
        .forEach(FormerSchema.FORK_PROOFS, (name, _) -> proofs.add(StateRecord.delete(name)));
    return proofs;
  }
}
