package dev.pleach.replica.internal.chunk;

import dev.pleach.dag.Digest;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.store.StoreSchema;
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
 * The chunks that are here. Reading is for any thread, writing for the engine's lane alone.
 *
 * <ul>
 *   <li>{@code chunk}: SHA-256 (32) → bytes
 *   <li>{@code chunk-order}: number (8) SHA-256 (32) → nothing, in the order in which they came;
 *       chunks from before there was this table are not in it
 * </ul>
 */
public final class ChunkTable {
  public static final String CHUNK = StoreSchema.Tables.CHUNKS;

  private static final String ORDER = StoreSchema.Tables.CHUNK_ORDER;

  /**
   * A state record that says up to when it is known which documents name chunks. Whoever brings
   * chunks of documents that may be here already deletes it.
   */
  public static final String LOOKED = StoreSchema.Records.REFERENCE_SCAN;

  /** Longest chunk. */
  public static final int BYTES_MAX = IndexRow.VALUE_BYTES_MAX;

  /** Chunks that are well written together: they share a disk sync. */
  public static final int TOGETHER = 16;

  private final Store store;

  public ChunkTable(Store store) {
    this.store = store;
  }

  /** Writes chunks, all or none, durably. */
  public void put(List<Digest> names, List<byte[]> chunks) {
    if (names.isEmpty()) {
      return;
    }
    List<IndexRow> rows = new ArrayList<>();
    long number = last();
    for (int i = 0; i < names.size(); i++) {
      rows.addAll(rows(names.get(i), chunks.get(i), ++number));
    }
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
  }

  /** Writes chunks of documents that may be here already, durably; see {@link #LOOKED}. */
  public void putUnlooked(List<byte[]> chunks) {
    if (!chunks.isEmpty() && store.states().get(LOOKED).isPresent()) {
      store.commit(Batch.ofStates(List.of(StateRecord.delete(LOOKED))));
    }
    put(chunks.stream().map(Digest::sha256).toList(), chunks);
  }

  /** Returns what writes a chunk that comes at a number. */
  public static List<IndexRow> rows(Digest name, byte[] chunk, long number) {
    return List.of(
        IndexRow.put(CHUNK, name.bytes(), chunk),
        IndexRow.put(ORDER, orderKey(number, name.bytes()), new byte[0]));
  }

  /**
   * Returns what deletes a chunk.
   *
   * @param number at which it came; 0 if nobody knows
   * @param last keeps its row, since storages pass over a number that is given twice
   */
  public static List<IndexRow> deletion(Digest name, long number, long last) {
    IndexRow chunk = IndexRow.delete(CHUNK, name.bytes());
    return number == 0 || number == last
        ? List.of(chunk)
        : List.of(chunk, IndexRow.delete(ORDER, orderKey(number, name.bytes())));
  }

  /** Returns some chunks, in the order of their names from {@code from} on. */
  public Map<Digest, byte[]> page(byte[] from) {
    Map<Digest, byte[]> page = new LinkedHashMap<>();
    store
        .indexes()
        .scan(
            CHUNK,
            new byte[0],
            from,
            (name, bytes) -> {
              page.put(Digest.of(name), bytes);
              return page.size() < TOGETHER;
            });
    return page;
  }

  private static byte[] orderKey(long number, byte[] name) {
    return ByteBuffer.allocate(Long.BYTES + name.length).putLong(number).put(name).array();
  }

  /** Returns the number of the chunk that came last, 0 if there is none. */
  public long last() {
    long[] last = {0};
    store
        .indexes()
        .scanDown(
            ORDER,
            orderKey(-1, new byte[0]), // unsigned, so behind all others
            (key, value) -> {
              last[0] = ByteBuffer.wrap(key).getLong();
              return false;
            });
    return last[0];
  }

  /**
   * Returns the names of chunks by the numbers at which they came.
   *
   * @param after number of the last that is not wanted
   * @param max how many at most
   */
  public SortedMap<Long, Digest> since(long after, int max) {
    SortedMap<Long, Digest> found = new TreeMap<>();
    store
        .indexes()
        .scan(
            ORDER,
            new byte[0],
            orderKey(after + 1, new byte[0]),
            (key, value) -> {
              ByteBuffer in = ByteBuffer.wrap(key);
              long number = in.getLong();
              byte[] name = new byte[in.remaining()];
              in.get(name);
              found.put(number, Digest.of(name));
              return found.size() < max;
            });
    return found;
  }

  /** Visits all chunks; {@code visitor} returns false to stop. */
  public void forEach(BiPredicate<Digest, byte[]> visitor) {
    store
        .indexes()
        .scan(
            CHUNK, new byte[0], new byte[0], (name, bytes) -> visitor.test(Digest.of(name), bytes));
  }

  /** Returns how many chunks there are, which takes a look at each. */
  public long count() {
    AtomicLong count = new AtomicLong();
    forEach((name, bytes) -> count.incrementAndGet() > 0);
    return count.get();
  }

  /** Returns a chunk; one that the medium has damaged is not here, so it is fetched anew. */
  public Optional<byte[]> find(Digest name) {
    try {
      return store
          .indexes()
          .get(CHUNK, name.bytes())
          .filter(bytes -> Digest.sha256(bytes).equals(name));
    } catch (CorruptDataException e) {
      return Optional.empty();
    }
  }
}
