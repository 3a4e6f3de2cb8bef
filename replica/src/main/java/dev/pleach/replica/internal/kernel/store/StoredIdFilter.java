package dev.pleach.replica.internal.kernel.store;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;

/**
 * A Bloom filter with one hash over the ids of all stored documents, so that looking up a new
 * document needs no read of the store. The filter is built only while many lookups fail, one page
 * of ids at a time, so building never takes much longer than those lookups. Not thread-safe.
 */
final class StoredIdFilter {
  /** The filter takes 1 MiB, and answers nine of ten lookups in a store of a million documents. */
  private static final int BITS = 1 << 23;

  static final int MISSES_PER_PAGE = 256;
  static final int IDS_PER_PAGE = 2_048;

  private final IndexStore index;
  private final BitSet bits = new BitSet();

  /** The tables that have not been read completely. Their keys start with the document id. */
  private final Deque<String> unread =
      new ArrayDeque<>(List.of(DocumentRows.DOC, SmallDocumentCodec.LOCATORS));

  private byte[] nextKey = {};
  private long misses;

  StoredIdFilter(IndexStore index) {
    this.index = index;
  }

  /** Returns false only if the id of no stored document starts with these 8 bytes. */
  boolean mayContain(long idPrefix) {
    return !unread.isEmpty() || bits.get(bitOf(idPrefix));
  }

  /** Must be called for every document that is written. */
  void add(long idPrefix) {
    if (misses >= MISSES_PER_PAGE) { // Before the first page, the scan will find the document.
      bits.set(bitOf(idPrefix));
    }
  }

  private static int bitOf(long idPrefix) {
    return (int) idPrefix & (BITS - 1);
  }

  /** Reports that the store was read for a document that is not stored. */
  void onMiss() {
    if (++misses % MISSES_PER_PAGE == 0 && !unread.isEmpty()) {
      try {
        readPage();
      } catch (CorruptDataException _) {
        // The filter stays incomplete, so all lookups read the store.
      }
    }
  }

  private void readPage() {
    List<byte[]> keys = new ArrayList<>();
    index.scan(
        unread.element(),
        new byte[0],
        nextKey,
        (key, _) -> keys.add(key) && keys.size() < IDS_PER_PAGE);
    keys.forEach(key -> add(new RowReader(key).fixed(Long.BYTES)));
    if (keys.size() < IDS_PER_PAGE) {
      unread.remove();
      nextKey = new byte[0];
    } else {
      nextKey = keys.get(keys.size() - 1);
    }
  }
}
