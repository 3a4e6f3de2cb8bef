package dev.pleach.replica.internal.kernel.store;

import dev.pleach.port.IndexStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Iterates over the decoded rows of a table. Reads the rows in pages of increasing size, because
 * many callers need only the first rows. Not thread-safe.
 */
final class RowIterator<T> implements Iterator<T> {
  private static final int PAGE_SIZE_MAX = 128;

  private final IndexStore index;
  private final String table;
  private final byte[] prefix;
  private final BiFunction<byte[], byte[], Optional<T>> decoder;
  private final Deque<T> page = new ArrayDeque<>();
  private Optional<byte[]> from;
  private int pageSize = 4;

  /**
   * Creates an iterator over the rows that {@link IndexStore#scan} would visit.
   *
   * @param decoder receives a key and a value, and returns empty to omit the row
   */
  RowIterator(
      IndexStore index,
      String table,
      byte[] prefix,
      byte[] from,
      BiFunction<byte[], byte[], Optional<T>> decoder) {
    this.index = index;
    this.table = table;
    this.prefix = prefix;
    this.from = Optional.of(from);
    this.decoder = decoder;
  }

  @Override
  public boolean hasNext() {
    while (page.isEmpty() && from.isPresent()) {
      readPage(from.get());
    }
    return !page.isEmpty();
  }

  @Override
  public T next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return page.remove();
  }

  /** Decodes after the scan, because a read during a scan needs a second database connection. */
  private void readPage(byte[] start) {
    List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
    index.scan(
        table,
        prefix,
        start,
        (key, value) -> rows.add(Map.entry(key, value)) && rows.size() < pageSize);
    from = Optional.empty();
    if (rows.size() == pageSize) {
      byte[] last = rows.get(pageSize - 1).getKey();
      from = Optional.of(Arrays.copyOf(last, last.length + 1));
    }
    pageSize = Math.min(PAGE_SIZE_MAX, 8 * pageSize);
    rows.forEach(row -> decoder.apply(row.getKey(), row.getValue()).ifPresent(page::add));
  }
}
