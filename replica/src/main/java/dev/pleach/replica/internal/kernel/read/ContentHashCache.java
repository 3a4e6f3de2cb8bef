package dev.pleach.replica.internal.kernel.read;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Caches the content hashes of one scope's documents between two computations of the root hashes.
 * The entries are sorted by document id, and must be looked up in that order. Each entry takes 48
 * bytes: the first 8 bytes of the id, the first 8 bytes of the digest of the heads, and the content
 * hash.
 */
final class ContentHashCache {
  static final int ROW_BYTES = 2 * Long.BYTES + 32;

  private final byte[] previousRows;
  private int offset;
  private final ByteArrayOutputStream newRows = new ByteArrayOutputStream();

  /**
   * Creates a cache that looks documents up, from the lowest id on, in an earlier result of {@link
   * #rows}.
   */
  ContentHashCache(byte[] previousRows) {
    this.previousRows = previousRows;
  }

  /** Returns the added entries, for the next computation. */
  byte[] rows() {
    return newRows.toByteArray();
  }

  /** Returns the size of {@link #rows} in bytes. */
  int bytes() {
    return newRows.size();
  }

  /**
   * Returns the cached hash of a document if its heads are unchanged. Successive calls must pass
   * ascending ids.
   */
  Optional<Digest> find(DocumentId document, Frontier heads) {
    while (offset < previousRows.length
        && Backports.compareUnsigned(previousRows, offset, offset + 8, document.bytes(), 0, 8)
            < 0) {
      offset += ROW_BYTES;
    }
    return offset < previousRows.length
            && Backports.rangeEquals(previousRows, offset, offset + 16, key(document, heads), 0, 16)
        ? Optional.of(Digest.of(Arrays.copyOfRange(previousRows, offset + 16, offset + ROW_BYTES)))
        : Optional.empty();
  }

  void add(DocumentId document, Frontier heads, Digest content) {
    Backports.writeBytes(newRows, key(document, heads));
    Backports.writeBytes(newRows, content.bytes());
  }

  private static byte[] key(DocumentId document, Frontier heads) {
    return ByteBuffer.allocate(16)
        .put(document.bytes(), 0, 8)
        .putLong(heads.stateDigest().prefix64())
        .array();
  }
}
