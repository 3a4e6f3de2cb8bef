package dev.pleach.replica.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.BlockColumns;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.replica.internal.kernel.store.UnpackedBlocks;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Identifies the blocks that a store contains only because they authenticate earlier blocks. The
 * ancestors of such blocks may be missing. Also decodes stored stubs and small documents. This
 * class is for tools that read a replica's store directly.
 */
public final class StoredMarks {
  private StoredMarks() {}

  /** Returns the record with which a replica takes a store for a store of the current format. */
  public static StateRecord formatRecord() {
    return StateRecord.put(StoreFormat.RECORD, new byte[] {StoreFormat.VERSION});
  }

  /**
   * Returns the block that an index row marks as stored only for authentication, or empty if the
   * row is not such a marker.
   */
  public static Optional<Cid> kept(String index, byte[] key) {
    return index.equals(DocumentRows.SIGNATURE_BLOCKS)
        ? Optional.of(Cid.ofBlock(Digest.of(Arrays.copyOf(key, 32))))
        : Optional.empty();
  }

  /**
   * Returns the CID of the stub that an index row stores or deletes, or empty for any other row.
   */
  public static Optional<Cid> stubCid(IndexRow row) {
    return row.index().equals(StoreSchema.Tables.STUBS)
        ? Optional.of(UnpackedBlocks.readKey(row.key()).cid())
        : Optional.empty();
  }

  /** Returns the number of documents whose blocks a batch for the store changes. */
  public static long changedDocuments(Batch batch) {
    return batch.headMoves().size()
        + batch.indexRows().stream()
            .filter(
                row ->
                    row.index().equals(StoreSchema.Tables.SMALL_BODIES) && row.value().isPresent())
            .count();
  }

  /**
   * Returns the blocks that are now stored for the small documents whose blocks a batch writes or
   * deletes. Such blocks are in index rows.
   */
  public static Map<DocumentId, List<SignedBlock>> smallDocuments(Batch batch, IndexStore rows) {
    return LogicalStore.smallDocumentsOf(batch, rows);
  }

  /**
   * Returns a view of a store in which small documents have heads and blocks like other documents.
   * The view has a cache and is not thread-safe, so get a new view after each change of the store.
   */
  public static Store logicalView(Store store) {
    return LogicalStore.of(store);
  }

  /** Returns the stub that an index row stores, or empty for any other row. */
  public static Optional<SignedBlock> stub(IndexRow row) {
    return stubCid(row).flatMap(cid -> row.value().map(value -> UnpackedBlocks.decode(cid, value)));
  }

  /** Returns the number of blocks in the packs that a batch writes. */
  public static long packedBlocks(Batch batch) {
    // The key of each part of a pack starts with the document and the position of the pack.
    int idBytes = 32;
    int prefixBytes = idBytes + Long.BYTES;
    Map<byte[], ByteArrayOutputStream> packs = new TreeMap<>(Backports::compareUnsigned);
    for (IndexRow row : batch.indexRows()) {
      if (row.index().equals(StoreSchema.Tables.PACKS) && row.key().length >= prefixBytes) {
        row.value()
            .ifPresent(
                part ->
                    packs
                        .computeIfAbsent(
                            Arrays.copyOf(row.key(), prefixBytes), _ -> new ByteArrayOutputStream())
                        .write(part, 0, part.length));
      }
    }
    return packs.entrySet().stream()
        .mapToLong(
            pack ->
                BlockColumns.read(
                        DocumentId.of(Arrays.copyOf(pack.getKey(), idBytes)),
                        pack.getValue().toByteArray())
                    .size())
        .sum();
  }
}
