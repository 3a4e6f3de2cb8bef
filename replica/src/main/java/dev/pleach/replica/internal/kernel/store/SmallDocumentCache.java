package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.SignedBlock;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Caches small documents by id prefix, and evicts the least recently used ones. Not thread-safe.
 */
final class SmallDocumentCache {
  /** The cache is large enough for the documents of an ordinary bulk commit. */
  private static final long BYTES_MAX = 2 << 20;

  /** The memory that the cache may use for each document of a large commit. */
  private static final long CACHED_BYTES_PER_DOCUMENT = 2_560;

  /** An upper estimate of the other memory that a large commit needs for each document. */
  private static final long COMMIT_BYTES_PER_DOCUMENT = 12_288;

  /** The estimated memory of an entry, of a header, and of a block besides its length. */
  private static final int ENTRY_WEIGHT = 160;

  private static final int HEADER_WEIGHT = 700;
  private static final int BLOCK_WEIGHT = 300;

  /**
   * The cached facts about an id prefix.
   *
   * @param document the small document that has the prefix
   * @param blocks the body of that document, or an empty list if the body has not been read
   * @param absent a document with the prefix that is not stored in any form
   */
  record Entry(
      Optional<SmallDocument> document, List<SignedBlock> blocks, Optional<DocumentId> absent) {
    static final Entry NONE = new Entry(Optional.empty(), List.of(), Optional.empty());

    private int weight() {
      int weight = ENTRY_WEIGHT + (document.isPresent() ? HEADER_WEIGHT : 0);
      for (SignedBlock signed : blocks) {
        weight += BLOCK_WEIGHT + signed.block().length();
      }
      return weight;
    }
  }

  private final Map<Long, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;
  private long bytesMax = BYTES_MAX;

  @Nullable Entry get(long idPrefix) {
    return entries.get(idPrefix);
  }

  void put(long idPrefix, Entry entry) {
    Entry old = entries.put(idPrefix, entry);
    bytes += entry.weight() - (old == null ? 0 : old.weight());
    trim();
  }

  void remove(long idPrefix) {
    Entry old = entries.remove(idPrefix);
    bytes -= old == null ? 0 : old.weight();
  }

  void clear() {
    entries.clear();
    bytes = 0;
  }

  void forEachBlock(Consumer<SignedBlock> visitor) {
    entries.values().forEach(entry -> entry.blocks().forEach(visitor));
  }

  /** Sets the size limit for a commit of a number of documents, or the normal limit for 0. */
  void resizeFor(int documents) {
    bytesMax = bytesMaxFor(documents, Runtime.getRuntime().maxMemory());
    trim();
  }

  /**
   * Returns the size limit. A commit reads its documents several times in the same order, so a
   * cache that is slightly too small has no hits. The cache therefore grows with the commit, up to
   * a quarter of the heap that the commit does not need.
   */
  static long bytesMaxFor(int documents, long heapBytes) {
    if (documents == 0) {
      return BYTES_MAX;
    }
    long minimum = Math.max(BYTES_MAX, Math.min(256 << 20, heapBytes / 32));
    long spare = heapBytes - documents * COMMIT_BYTES_PER_DOCUMENT;
    return Math.max(minimum, Math.min(documents * CACHED_BYTES_PER_DOCUMENT, spare / 4));
  }

  private void trim() {
    for (Iterator<Entry> oldest = entries.values().iterator(); bytes > bytesMax; oldest.remove()) {
      bytes -= oldest.next().weight();
    }
  }
}
