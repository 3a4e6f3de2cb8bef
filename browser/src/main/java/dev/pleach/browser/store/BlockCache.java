package dev.pleach.browser.store;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Caches the most recently read segment blocks, up to a limit in bytes. */
final class BlockCache {
  /** The memory overhead of an entry, in addition to its key and its value. */
  static final int ENTRY_BYTES = 80;

  private final int bytesMax;
  private final Map<Key, List<Entry>> blocks = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  /**
   * The cache key of a block. The key includes the checksum, because another segment may reuse the
   * slot.
   *
   * @param slot the number of the slot
   * @param from the offset of the block in the slot
   */
  record Key(int slot, int from, int checksum) {}

  BlockCache(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  long bytes() {
    return bytes;
  }

  Optional<List<Entry>> get(Key key) {
    return Optional.ofNullable(blocks.get(key));
  }

  /** Adds a block that is not cached yet, and returns the block. */
  List<Entry> put(Key key, List<Entry> block) {
    blocks.put(key, block);
    bytes += bytes(block);
    Iterator<List<Entry>> oldest = blocks.values().iterator();
    while (bytes > bytesMax && blocks.size() > 1) {
      bytes -= bytes(oldest.next());
      oldest.remove();
    }
    return block;
  }

  private static long bytes(List<Entry> block) {
    return block.stream().mapToLong(entry -> entry.bytes() + ENTRY_BYTES).sum();
  }
}
