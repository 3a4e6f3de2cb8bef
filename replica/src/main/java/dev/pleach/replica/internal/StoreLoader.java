package dev.pleach.replica.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.CommitResult;
import dev.pleach.port.Store;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.kernel.commit.WriteBatch;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.StoredSignatureBlocks;

/**
 * Writes trusted blocks to a store without validating them, such as the generated histories of a
 * simulation or a copy of the caller's own store. Untrusted blocks must be added only through a
 * {@link Replica}.
 *
 * <p>New documents get one record per block. The store must be new, or must have been opened by
 * this release before. No replica may be open on the store. Not thread-safe.
 */
public final class StoreLoader {
  private static final int BLOCKS_PER_COMMIT = 4_096;

  private final LogicalStore store;
  private final DocumentRows rows;
  private final StoredSignatureBlocks signatureBlocks;
  private WriteBatch writeBatch;

  /** Creates a loader with no pending blocks. */
  public StoreLoader(Store store) {
    this.store = LogicalStore.expanded(store);
    this.rows = new DocumentRows(this.store);
    this.signatureBlocks = new StoredSignatureBlocks(rows);
    this.writeBatch = newWriteBatch();
  }

  private WriteBatch newWriteBatch() {
    return new WriteBatch(store, rows, signatureBlocks);
  }

  /**
   * Adds a block. The block is durable at the latest after the next call of {@link #finish}.
   *
   * @param name the document that the block belongs to
   * @param block the block, whose parents and {@code back} must already be stored or added
   * @throws IllegalArgumentException if a linked block is missing, or if the block belongs to
   *     another document
   */
  public void add(DocumentName name, SignedBlock block) {
    if (!block.block().document().equals(name.documentId())) {
      throw new IllegalArgumentException(block.block() + " belongs to another document");
    }
    DocumentId document = name.documentId();
    if (!block.block().links().stream().allMatch(link -> writeBatch.contains(document, link))) {
      throw new IllegalArgumentException(block.block() + " comes before its links");
    }
    if (!writeBatch.contains(document, block.block().cid())) {
      writeBatch.add(name, block);
    }
    if (writeBatch.blockCount() >= BLOCKS_PER_COMMIT) {
      finish();
    }
  }

  /** Writes all added blocks that are not durable yet. */
  public void finish() {
    if (!writeBatch.isEmpty()
        && store.commit(writeBatch.toBatch()) instanceof CommitResult.HeadsMoved conflict) {
      throw new IllegalStateException(
          "heads of "
              + conflict.document()
              + " were changed concurrently; does another process write to this store?");
    }
    writeBatch = newWriteBatch();
  }
}
