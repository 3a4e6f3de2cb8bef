package dev.pleach.replica.internal.pack;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Backports;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.store.Compression;
import dev.pleach.replica.internal.store.StoreFormat;
import dev.pleach.replica.internal.store.StoreSchema;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Caches the merged state of documents with a long history in the store, together with their heads,
 * so that reading such a document does not require merging its history. An entry may be deleted at
 * any time, and is invalid once the heads have changed.
 *
 * <p>Table {@code shown}: document id (32), part number (1) → bytes. The concatenated parts contain
 * the version of the read semantics (4), the SHA-256 of the heads (32), the length (4), and the
 * deflated canonical state.
 *
 * <p>Must be used only on the engine thread.
 */
public final class SnapshotCache {
  private static final String TABLE = StoreSchema.Tables.SNAPSHOTS;
  private static final int HEADER_BYTES = Integer.BYTES + 32 + Integer.BYTES;

  /** The maximum size of a cached state, in bytes. */
  private static final int STATE_BYTES_MAX = 4 << 20;

  private final Store store;

  public SnapshotCache(Store store) {
    this.store = store;
  }

  /** Returns the state of a document, if it was cached after the document's last change. */
  public Optional<DocumentSnapshot> find(DocumentId document) {
    ByteArrayOutputStream parts = new ByteArrayOutputStream();
    IndexStore index = store.indexes();
    index.scan(
        TABLE,
        document.bytes(),
        document.bytes(),
        (key, value) -> {
          Backports.writeBytes(parts, value);
          return parts.size() > value.length || isCurrent(document, value);
        });
    byte[] all = parts.toByteArray();
    return isCurrent(document, all)
        ? Compression.inflate(all, HEADER_BYTES - Integer.BYTES, STATE_BYTES_MAX)
            .flatMap(DocumentSnapshot::ofCanonical)
        : Optional.empty();
  }

  private boolean isCurrent(DocumentId document, byte[] bytes) {
    return bytes.length > HEADER_BYTES && Arrays.equals(header(document), Arrays.copyOf(bytes, 36));
  }

  private byte[] header(DocumentId document) {
    Digest heads = store.heads().heads(document).stateDigest();
    return ByteBuffer.allocate(36).putInt(StoreFormat.SEMANTICS_VERSION).put(heads.bytes()).array();
  }

  /** Caches the state of a document, unless it is already cached. */
  void put(DocumentId document, DocumentSnapshot state) {
    Optional<byte[]> first = store.indexes().get(TABLE, key(document, 0));
    if (first.filter(bytes -> isCurrent(document, bytes)).isPresent()) {
      return;
    }
    byte[] canonical = state.canonicalBytes();
    if (canonical.length > STATE_BYTES_MAX || !survivesRoundTrip(state, canonical)) {
      return;
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Backports.writeBytes(all, header(document));
    Backports.writeBytes(all, Compression.deflate(canonical));
    store.commit(new Batch(List.of(), List.of(), rows(document, all.toByteArray()), List.of()));
  }

  /**
   * Returns true if the state survives encoding and decoding. A data type that cannot be decoded
   * yet is merged from its blocks on every read.
   */
  private static boolean survivesRoundTrip(DocumentSnapshot state, byte[] canonical) {
    return DocumentSnapshot.ofCanonical(canonical)
        .filter(read -> Arrays.equals(read.canonicalBytes(), canonical))
        .filter(read -> read.toValue().equals(state.toValue()))
        .isPresent();
  }

  /** Returns the rows that delete the cached state of a document. */
  List<IndexRow> deletions(DocumentId document) {
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(
            TABLE,
            document.bytes(),
            document.bytes(),
            (key, value) -> rows.add(IndexRow.delete(TABLE, key)));
    return rows;
  }

  private List<IndexRow> rows(DocumentId document, byte[] all) {
    List<IndexRow> rows = deletions(document);
    int part = 0;
    for (int at = 0; at < all.length; at += IndexRow.VALUE_BYTES_MAX) {
      int end = Math.min(all.length, at + IndexRow.VALUE_BYTES_MAX);
      rows.add(IndexRow.put(TABLE, key(document, part), Arrays.copyOfRange(all, at, end)));
      part++;
    }
    return rows;
  }

  private static byte[] key(DocumentId document, int part) {
    return ByteBuffer.allocate(33).put(document.bytes()).put((byte) part).array();
  }
}
