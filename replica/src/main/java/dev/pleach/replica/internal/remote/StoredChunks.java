package dev.pleach.replica.internal.remote;

import dev.pleach.dag.Digest;
import dev.pleach.port.Batch;
import dev.pleach.port.ContentStore;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Uploads the chunks of attachments to a remote storage. Chunks are already encrypted, and are
 * stored there as ordinary objects under the same hashes as here. The progress is stored in a state
 * record named {@code chunks/} and a prefix of the SHA-256 of the storage's address.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class StoredChunks {
  private static final int TOGETHER = 64;
  private static final int NAME_CHARS = 32;
  private static final int IN_VAIN_MAX = 32;

  private final Store store;
  private final ChunkTable table;
  private final ContentStore contents;
  private final LaneCalls lane;
  private final String record;

  /** The number of failed lookups for each missing chunk. */
  private final Map<Digest, Integer> inVain = new ConcurrentHashMap<>();

  StoredChunks(Store store, ContentStore contents, String address, LaneCalls lane) {
    this.store = store;
    this.table = new ChunkTable(store);
    this.contents = contents;
    this.lane = lane;
    String place = Digest.sha256(address.getBytes(StandardCharsets.UTF_8)).hex();
    this.record = StoreSchema.Records.UPLOADED_CHUNKS + place.substring(0, NAME_CHARS);
  }

  /** Records the result of a lookup of a chunk in the storage. Thread-safe. */
  void looked(Digest name, boolean isThere) {
    if (isThere) {
      inVain.remove(name);
    } else if (inVain.size() < IN_VAIN_MAX || inVain.containsKey(name)) {
      inVain.merge(name, 1, Integer::sum);
    }
  }

  /** Returns the chunks that were missing in more than one lookup. */
  Set<Digest> lacking() {
    return inVain.entrySet().stream()
        .filter(one -> one.getValue() > 1)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /**
   * Uploads again the chunks that other devices report as missing, if they are stored here. This
   * replaces corrupt copies in the storage.
   */
  void asked(Set<Digest> names) {
    names.forEach(name -> table.find(name).ifPresent(contents::put));
  }

  /** Resets the upload progress. */
  void forget() {
    lane.run(() -> store.commit(Batch.ofStates(List.of(StateRecord.delete(record)))));
  }

  /** Uploads the local chunks that the storage lacks, and returns their number. */
  int write() {
    int[] count = {0};
    Optional<byte[]> reached = store.states().get(record);
    long number =
        reached.map(bytes -> ByteBuffer.wrap(bytes).getLong()).orElseGet(table::lastNumber);
    if (reached.isEmpty()) {
      count[0] += writeAll();
      reach(number);
    }
    SortedMap<Long, Digest> next = table.since(number, TOGETHER);
    while (!next.isEmpty()) {
      for (Digest name : next.values()) {
        count[0] += table.find(name).filter(bytes -> put(name, bytes)).isPresent() ? 1 : 0;
      }
      reach(next.lastKey());
      next = table.since(next.lastKey(), TOGETHER);
    }
    return count[0];
  }

  /**
   * Uploads all chunks, reading them page by page. A scan that waits for a remote storage would
   * prevent the store from compacting.
   */
  private int writeAll() {
    int count = 0;
    byte[] from = {};
    for (var page = table.page(from); !page.isEmpty(); page = table.page(from)) {
      for (Map.Entry<Digest, byte[]> chunk : page.entrySet()) {
        count += put(chunk.getKey(), chunk.getValue()) ? 1 : 0;
        from = behind(chunk.getKey().bytes());
      }
    }
    return count;
  }

  private static byte[] behind(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /**
   * Deletes a chunk from the storage after the chunks that it references, so that a retry can find
   * the remaining ones.
   *
   * @param known the local chunks that reference other chunks; they are uploaded last, and may be
   *     missing from the storage
   */
  void drop(ChunkSet.Part part, Map<Digest, byte[]> known) {
    inVain.remove(part.name());
    if (!part.isLeaf()) {
      Optional.ofNullable(known.get(part.name()))
          .or(() -> contents.get(part.name()))
          .flatMap(part::open)
          .ifPresent(below -> below.forEach(one -> drop(one, known)));
    }
    contents.drop(part.name());
  }

  private boolean put(Digest name, byte[] chunk) {
    if (contents.has(name, chunk.length)) {
      return false;
    }
    contents.put(chunk);
    return true;
  }

  private void reach(long number) {
    byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    lane.run(() -> store.commit(Batch.ofStates(List.of(StateRecord.put(record, value)))));
  }
}
