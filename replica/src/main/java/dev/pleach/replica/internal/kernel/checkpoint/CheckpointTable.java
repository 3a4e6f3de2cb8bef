package dev.pleach.replica.internal.kernel.checkpoint;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.internal.Backports;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.kernel.store.Compression;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.Deflater;

/**
 * Reads the rows of checkpoints, and builds their writes (docs/spec/store-format.md#checkpoints).
 * Must be used only on the engine thread.
 */
public final class CheckpointTable {
  /**
   * The maximum size of a root or a page, in bytes, which bounds the time for writing a checkpoint.
   */
  static final int BYTES_MAX = 8 << 20;

  private static final String TABLE = StoreSchema.Tables.CHECKPOINTS;
  private static final int ID_BYTES = 32;
  private static final int PREFIX_BYTES = ID_BYTES + Long.BYTES;
  private static final long ROOT = 0;

  /**
   * The id of a page ends with this many bits of its hash, so a page of another checkpoint cannot
   * take its place.
   */
  private static final int HASH_BITS = 40;

  private final IndexStore index;

  public CheckpointTable(IndexStore index) {
    this.index = index;
  }

  /** Returns the id of a page. The numbers of a checkpoint's pages start at 1. */
  static long idOf(int number, byte[] page) {
    return (long) number << HASH_BITS | Digest.sha256(page).prefix64() >>> (Long.SIZE - HASH_BITS);
  }

  /** Returns empty if the root is missing or damaged. */
  Optional<byte[]> readRoot(DocumentId document) {
    return read(document, ROOT)
        .filter(all -> all.length > ID_BYTES)
        .flatMap(
            all ->
                Optional.of(Arrays.copyOfRange(all, ID_BYTES, all.length))
                    .filter(
                        root ->
                            Digest.sha256(root).equals(Digest.of(Arrays.copyOf(all, ID_BYTES)))));
  }

  /** Returns empty if the page is missing or damaged. */
  Optional<byte[]> readPage(DocumentId document, long id) {
    return read(document, id).filter(page -> idOf((int) (id >>> HASH_BITS), page) == id);
  }

  /** Returns false if one of some consecutive pages is damaged. */
  boolean arePagesIntact(DocumentId document, int firstNumber, int count) {
    List<Long> ids = new ArrayList<>();
    index.scan(
        TABLE,
        document.bytes(),
        prefix(document, (long) firstNumber << HASH_BITS),
        (key, _) -> ids.add(ByteBuffer.wrap(key).getLong(ID_BYTES)) && ids.size() < count);
    return ids.stream().allMatch(id -> readPage(document, id).isPresent());
  }

  private Optional<byte[]> read(DocumentId document, long id) {
    ByteArrayOutputStream parts = new ByteArrayOutputStream();
    try {
      index.scan(
          TABLE,
          prefix(document, id),
          prefix(document, id),
          (_, value) -> {
            Backports.writeBytes(parts, value);
            return true;
          });
    } catch (CorruptDataException _) {
      return Optional.empty();
    }
    return Compression.inflate(parts.toByteArray(), 0, BYTES_MAX + ID_BYTES);
  }

  List<IndexRow> replaceRoot(DocumentId document, byte[] root) {
    List<IndexRow> rows = deletions(prefix(document, ROOT));
    rows.addAll(
        put(
            document,
            ROOT,
            ByteBuffer.allocate(ID_BYTES + root.length)
                .put(Digest.sha256(root).bytes())
                .put(root)
                .array()));
    return rows;
  }

  static List<IndexRow> put(DocumentId document, long id, byte[] content) {
    byte[] all = Compression.deflate(content, Deflater.BEST_SPEED);
    List<IndexRow> rows = new ArrayList<>();
    for (int at = 0; at < all.length; at += IndexRow.VALUE_BYTES_MAX) {
      byte[] key = Arrays.copyOf(prefix(document, id), PREFIX_BYTES + 1);
      key[PREFIX_BYTES] = (byte) rows.size();
      rows.add(
          IndexRow.put(
              TABLE,
              key,
              Arrays.copyOfRange(all, at, Math.min(all.length, at + IndexRow.VALUE_BYTES_MAX))));
    }
    return rows;
  }

  /** Returns the deletions of the root and all pages of a document. */
  public List<IndexRow> deleteAll(DocumentId document) {
    return deletions(document.bytes());
  }

  private List<IndexRow> deletions(byte[] prefix) {
    List<IndexRow> rows = new ArrayList<>();
    index.scan(TABLE, prefix, prefix, (key, _) -> rows.add(IndexRow.delete(TABLE, key)));
    return rows;
  }

  /** Returns each document that has rows, and whether its root and its stored pages are intact. */
  public Map<DocumentId, Boolean> checkAll() {
    List<byte[]> keys = new ArrayList<>();
    index.scan(TABLE, new byte[0], new byte[0], (key, _) -> keys.add(key));
    Map<DocumentId, Boolean> results = new LinkedHashMap<>();
    for (byte[] key : keys) {
      DocumentId document = DocumentId.of(Arrays.copyOf(key, ID_BYTES));
      long id = ByteBuffer.wrap(key).getLong(ID_BYTES);
      results.merge(
          document,
          (id == ROOT ? readRoot(document) : readPage(document, id)).isPresent(),
          (one, other) -> one && other);
    }
    return results;
  }

  private static byte[] prefix(DocumentId document, long id) {
    return ByteBuffer.allocate(PREFIX_BYTES).put(document.bytes()).putLong(id).array();
  }
}
