package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.StoreSchema;
import dev.pleach.replica.internal.store.UnpackedBlocks;
import java.util.Arrays;
import java.util.Optional;

/**
 * Identifies the blocks that a store contains only because they authenticate earlier blocks. The
 * ancestors of such blocks may be missing. Also decodes stored stubs. This class is for tools that
 * read a replica's store directly.
 *
 * @hidden
 */
@InternalApi
public final class StoredMarks {
  private StoredMarks() {}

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

  /** Returns the stub that an index row stores, or empty for any other row. */
  public static Optional<SignedBlock> stub(IndexRow row) {
    return stubCid(row).flatMap(cid -> row.value().map(value -> UnpackedBlocks.decode(cid, value)));
  }
}
