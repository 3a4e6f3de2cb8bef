package dev.pleach.replica.internal.feature.attachment.chunk;

import dev.pleach.dag.Digest;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;

/**
 * Stores the local chunks by their hashes. Reading is thread-safe. Writing is allowed only on the
 * engine thread.
 *
 * <ul>
 *   <li>{@code chunk}: SHA-256 (32) → bytes
 *   <li>{@code chunk-order}: number (8) SHA-256 (32) → empty value, in order of arrival; chunks
 *       that were stored before this table existed are not listed
 * </ul>
 */
public final class ChunkTable {
  public static final String CHUNK = StoreSchema.Tables.CHUNKS;

  private static final String ORDER = StoreSchema.Tables.CHUNK_ORDER;

  /**
   * The state record with the commit sequence number up to which the references from documents to
   * chunks are known. Code that adds chunks for documents that may already be stored must delete
   * this record.
   */
  public static final String REFERENCE_SCAN_RECORD = StoreSchema.Records.REFERENCE_SCAN;

  /** The maximum length of a chunk, in bytes. */
  public static final int BYTES_MAX = IndexRow.VALUE_BYTES_MAX;

  /** The recommended number of chunks per batch. The chunks of a batch share one disk sync. */
  public static final int CHUNKS_PER_BATCH = 16;

  private final Store store;

  public ChunkTable(Store store) {
    this.store = store;
  }

  /** Writes chunks atomically and durably. */
  public void put(List<Digest> hashes, List<byte[]> chunks) {
    if (hashes.isEmpty()) {
      return;
    }
    List<IndexRow> rows = new ArrayList<>();
    long number = lastNumber();
    for (int i = 0; i < hashes.size(); i++) {
      rows.addAll(rows(hashes.get(i), chunks.get(i), ++number));
    }
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
  }

  /**
   * Durably writes chunks of documents that may already be stored, and forces a new reference scan.
   * See {@link #REFERENCE_SCAN_RECORD}.
   */
  public void putAndRescanReferences(List<byte[]> chunks) {
    if (!chunks.isEmpty() && store.states().get(REFERENCE_SCAN_RECORD).isPresent()) {
      store.commit(Batch.ofStates(List.of(StateRecord.delete(REFERENCE_SCAN_RECORD))));
    }
    put(chunks.stream().map(Digest::sha256).toList(), chunks);
  }

  /** Returns the rows that store a chunk under an arrival number. */
  public static List<IndexRow> rows(Digest hash, byte[] chunk, long number) {
    return List.of(
        IndexRow.put(CHUNK, hash.bytes(), chunk),
        IndexRow.put(ORDER, orderKey(number, hash.bytes()), new byte[0]));
  }

  /**
   * Returns the rows that delete a chunk.
   *
   * @param number the arrival number of the chunk; 0 if unknown
   * @param last the highest arrival number; its row is retained, because uploads to remote storages
   *     would skip a reused number
   */
  public static List<IndexRow> deletion(Digest hash, long number, long last) {
    IndexRow chunk = IndexRow.delete(CHUNK, hash.bytes());
    return number == 0 || number == last
        ? List.of(chunk)
        : List.of(chunk, IndexRow.delete(ORDER, orderKey(number, hash.bytes())));
  }

  /** Returns a page of chunks in the order of their hashes, starting at {@code from}. */
  public Map<Digest, byte[]> page(byte[] from) {
    Map<Digest, byte[]> page = new LinkedHashMap<>();
    store
        .indexes()
        .scan(
            CHUNK,
            new byte[0],
            from,
            (hash, bytes) -> {
              page.put(Digest.of(hash), bytes);
              return page.size() < CHUNKS_PER_BATCH;
            });
    return page;
  }

  private static byte[] orderKey(long number, byte[] hash) {
    return ByteBuffer.allocate(Long.BYTES + hash.length).putLong(number).put(hash).array();
  }

  /** Returns the arrival number of the most recent chunk, or 0 if there is none. */
  public long lastNumber() {
    long[] last = {0};
    store
        .indexes()
        .scanDown(
            ORDER,
            orderKey(-1, new byte[0]), // unsigned, so greater than all other keys
            (key, _) -> {
              last[0] = ByteBuffer.wrap(key).getLong();
              return false;
            });
    return last[0];
  }

  /**
   * Returns the hashes of chunks by their arrival numbers.
   *
   * @param after the number after which to start
   * @param max the maximum number of results
   */
  public SortedMap<Long, Digest> since(long after, int max) {
    SortedMap<Long, Digest> found = new TreeMap<>();
    store
        .indexes()
        .scan(
            ORDER,
            new byte[0],
            orderKey(after + 1, new byte[0]),
            (key, _) -> {
              ByteBuffer in = ByteBuffer.wrap(key);
              long number = in.getLong();
              byte[] hash = new byte[in.remaining()];
              in.get(hash);
              found.put(number, Digest.of(hash));
              return found.size() < max;
            });
    return found;
  }

  /** Visits all chunks; {@code visitor} returns false to stop. */
  public void forEach(BiPredicate<Digest, byte[]> visitor) {
    store
        .indexes()
        .scan(
            CHUNK, new byte[0], new byte[0], (hash, bytes) -> visitor.test(Digest.of(hash), bytes));
  }

  /** Counts the chunks by scanning all of them. */
  public long count() {
    AtomicLong count = new AtomicLong();
    forEach((_, _) -> count.incrementAndGet() > 0);
    return count.get();
  }

  /**
   * Returns a chunk. Returns empty for a chunk that is corrupt on disk, so that the chunk is
   * fetched again.
   */
  public Optional<byte[]> find(Digest hash) {
    try {
      return store
          .indexes()
          .get(CHUNK, hash.bytes())
          .filter(bytes -> Digest.sha256(bytes).equals(hash));
    } catch (CorruptDataException _) {
      return Optional.empty();
    }
  }
}
