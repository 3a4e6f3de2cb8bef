package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.Arrays;
import java.util.Optional;

/**
 * A row of the table {@code chunk-named}, which records that a document references an attachment,
 * or did so earlier.
 *
 * <p>The key is the document id (32 bytes) and the attachment id (32). The value is 1 for a current
 * reference and 0 for a former reference (1), and then the hash of the root chunk (32), if known.
 *
 * @param root the hash of the root chunk; empty if the document could not be read
 */
record ReferenceRow(
    DocumentId document, Digest attachment, boolean isCurrent, Optional<Digest> root) {
  static final String TABLE = StoreSchema.Tables.ATTACHMENT_REFERENCES;

  private static final int ID_BYTES = 32;

  static byte[] key(DocumentId document, Digest attachment) {
    return RowKeys.concat(document.bytes(), attachment.bytes());
  }

  static ReferenceRow read(ChunkRefCounts.Row row) {
    return read(row.key(), row.value());
  }

  static ReferenceRow read(byte[] key, byte[] value) {
    return new ReferenceRow(
        DocumentId.of(Arrays.copyOf(key, ID_BYTES)),
        Digest.of(Arrays.copyOfRange(key, ID_BYTES, key.length)),
        value[0] == 1,
        value.length == 1
            ? Optional.empty()
            : Optional.of(Digest.of(Arrays.copyOfRange(value, 1, value.length))));
  }

  static IndexRow deletion(DocumentId document, Digest attachment) {
    return new IndexRow(TABLE, key(document, attachment), Optional.empty());
  }

  IndexRow toIndexRow() {
    byte[] flag = {(byte) (isCurrent ? 1 : 0)};
    return IndexRow.put(
        TABLE,
        key(document, attachment),
        root.map(hash -> RowKeys.concat(flag, hash.bytes())).orElse(flag));
  }
}
