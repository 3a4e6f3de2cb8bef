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
 * Brings the chunks of attachments into a storage, where they are contents like others: they are
 * encrypted, and have the names that they have here. A state record {@code chunks/} and the head of
 * SHA-256 over the storage's address remembers how far that has come. For the storage's own thread.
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

  /** How often chunks were looked for that are not there. */
  private final Map<Digest, Integer> inVain = new ConcurrentHashMap<>();

  StoredChunks(Store store, ContentStore contents, String address, LaneCalls lane) {
    this.store = store;
    this.table = new ChunkTable(store);
    this.contents = contents;
    this.lane = lane;
    String place = Digest.sha256(address.getBytes(StandardCharsets.UTF_8)).hex();
    this.record = StoreSchema.Records.UPLOADED_CHUNKS + place.substring(0, NAME_CHARS);
  }

  /** A chunk was looked for there, from any thread. */
  void looked(Digest name, boolean isThere) {
    if (isThere) {
      inVain.remove(name);
    } else if (inVain.size() < IN_VAIN_MAX || inVain.containsKey(name)) {
      inVain.merge(name, 1, Integer::sum);
    }
  }

  /** Returns chunks that were looked for in vain, and then again after a while. */
  Set<Digest> lacking() {
    return inVain.entrySet().stream()
        .filter(one -> one.getValue() > 1)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Writes those again that others lack, if they are here; what is damaged there is replaced. */
  void asked(Set<Digest> names) {
    names.forEach(name -> table.find(name).ifPresent(contents::put));
  }

  /** Forgets how far it has come. */
  void forget() {
    lane.run(() -> store.commit(Batch.ofStates(List.of(StateRecord.delete(record)))));
  }

  /** Writes what is here and not there; returns how many chunks that was. */
  int write() {
    int[] count = {0};
    Optional<byte[]> reached = store.states().get(record);
    long number = reached.map(bytes -> ByteBuffer.wrap(bytes).getLong()).orElseGet(table::last);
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

  /** Reads page by page: a scan that waits for a storage would keep the store from compacting. */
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
   * Deletes a chunk there, after those that it names, so that another attempt finds what is left.
   *
   * @param known chunks that name others: they are the last to get there, and may not have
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
