package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.Target;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Stores the heads at which this device last purged each document of a private database. Another
 * admin's record may supersede the record of such a purge, and that admin may then be revoked. The
 * originals return in that case, so this device must repeat its purge. Must be used only on the
 * engine thread. Sizes are in bytes:
 *
 * <ul>
 *   <li>Table {@code purge-own}: 00 scope(32) document(32) → the digests of the heads (32 each)
 *   <li>Table {@code purge-own}: 01 scope(32) document(32) → empty, while the purge must be
 *       repeated
 *   <li>Table {@code purge-own}: 02 scope(32) document(32) → the {@link VerifiedRows}
 * </ul>
 */
public final class OwnPurges {
  private static final String TABLE = StoreSchema.Tables.OWN_PURGES;
  private static final byte HEADS = 0;
  private static final byte DUE = 1;
  static final byte VERIFIED = 2;

  private final IndexStore index;

  public OwnPurges(IndexStore index) {
    this.index = index;
  }

  static byte[] key(byte kind, Target target) {
    byte[] key = target.key();
    return ByteBuffer.allocate(1 + key.length).put(kind).put(key).array();
  }

  /**
   * Returns the row that records a purge. Heads that do not fit into a row are omitted, so a
   * repetition purges less.
   */
  public static IndexRow put(Target target, Frontier heads) {
    return IndexRow.put(TABLE, key(HEADS, target), encodeHeads(heads));
  }

  /** Returns the digests of as many heads as fit into a row. */
  static byte[] encodeHeads(Frontier heads) {
    byte[] digests = heads.digests();
    return Arrays.copyOf(digests, Math.min(digests.length, IndexRow.VALUE_BYTES_MAX));
  }

  /** Returns the row that sets or clears the mark of a purge that must be repeated. */
  public static IndexRow markDue(Target target, boolean isDue) {
    return new IndexRow(
        TABLE, key(DUE, target), isDue ? Optional.of(new byte[0]) : Optional.empty());
  }

  /** Returns the deletions for a document that leaves the store. */
  public static List<IndexRow> deletions(Target target) {
    return List.of(
        IndexRow.delete(TABLE, key(HEADS, target)),
        markDue(target, false),
        IndexRow.delete(TABLE, key(VERIFIED, target)));
  }

  /**
   * Returns the heads of the last purge, or an empty list if this device has not purged the
   * document.
   */
  public List<Cid> heads(Target target) {
    return BlockDigests.decode(index.get(TABLE, key(HEADS, target)).orElse(new byte[0]), 0);
  }

  public boolean isDue(Target target) {
    return index.get(TABLE, key(DUE, target)).isPresent();
  }

  /** Returns the documents whose purge must be repeated. */
  public List<Target> due() {
    List<Target> found = new ArrayList<>();
    byte[] prefix = {DUE};
    index.scan(
        TABLE,
        prefix,
        prefix,
        (key, _) -> found.add(Target.ofKey(Arrays.copyOfRange(key, 1, key.length))));
    return found;
  }
}
