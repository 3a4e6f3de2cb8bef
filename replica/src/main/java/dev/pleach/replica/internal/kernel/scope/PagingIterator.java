package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.dag.DocumentId;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;

/**
 * Iterates over an ordered index page by page, so that no iterator of the store stays open. The
 * first page is short, because most callers need only one document.
 */
final class PagingIterator<T> implements Iterator<T> {
  private static final int SIZE_FIRST = 4;
  private static final int SIZE_MAX = 1_024;

  /** Reads up to a given number of ids, starting at a given key. */
  interface Reader {
    List<DocumentId> read(byte[] from, int size);
  }

  private final Reader reader;
  private final Function<DocumentId, T> mapper;
  private int size = SIZE_FIRST;
  private List<DocumentId> page;
  private int index;

  PagingIterator(byte[] from, Reader reader, Function<DocumentId, T> mapper) {
    this.reader = reader;
    this.mapper = mapper;
    this.page = reader.read(from, size);
  }

  @Override
  public boolean hasNext() {
    if (index == size) {
      byte[] from = after(page.get(size - 1));
      size = Math.min(SIZE_MAX, 4 * size);
      page = reader.read(from, size);
      index = 0;
    }
    return index < page.size();
  }

  @Override
  public T next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return mapper.apply(page.get(index++));
  }

  /** Returns the smallest key that is greater than an id: the id followed by a zero byte. */
  private static byte[] after(DocumentId document) {
    return ByteBuffer.allocate(33).put(document.bytes()).put((byte) 0).array();
  }
}
