package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.internal.Backports;
import java.util.List;

/**
 * Prefetches document ids for callers that look up consecutive ids, such as a session that pushes
 * an entire scope. Starting a scan takes as long as reading twenty ids. Must be used only on the
 * engine thread.
 */
final class ReadAhead implements PagingIterator.Reader {
  private static final int AHEAD_MAX = 256;

  private final PagingIterator.Reader reader;
  private byte[] lastFrom = new byte[0];
  private List<DocumentId> page = List.of();

  /** The index of the first id that is not less than {@link #lastFrom}. */
  private int index;

  ReadAhead(PagingIterator.Reader reader) {
    this.reader = reader;
  }

  @Override
  public List<DocumentId> read(byte[] from, int size) {
    if (size >= AHEAD_MAX) {
      return reader.read(from, size);
    }
    boolean isForward = Backports.compareUnsigned(from, lastFrom) >= 0;
    while (isForward
        && index < page.size()
        && Backports.compareUnsigned(page.get(index).bytes(), from) < 0) {
      index++;
    }
    if (!isForward || index + size > page.size()) {
      int ahead = isForward && index < page.size() ? Math.min(AHEAD_MAX, 4 * page.size()) : 0;
      page = reader.read(from, Math.max(size, ahead));
      index = 0;
    }
    lastFrom = from;
    return page.subList(index, Math.min(page.size(), index + size));
  }

  /** Discards the prefetched ids because documents were added or removed. */
  void invalidate() {
    page = List.of();
    index = 0;
  }
}
