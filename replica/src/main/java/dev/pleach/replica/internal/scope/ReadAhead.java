package dev.pleach.replica.internal.scope;

import dev.pleach.dag.DocumentId;
import java.util.Arrays;
import java.util.List;

/**
 * Prefetches document ids for callers that look up consecutive ids, such as a session that pushes
 * an entire scope. Starting a scan takes as long as reading twenty ids. Must be used only on the
 * engine thread.
 */
final class ReadAhead implements Pages.Reader {
  private static final int AHEAD_MAX = 256;

  private final Pages.Reader reader;
  private byte[] begin = new byte[0];
  private List<DocumentId> page = List.of();

  /** The index of the first id that is not less than {@link #begin}. */
  private int at;

  ReadAhead(Pages.Reader reader) {
    this.reader = reader;
  }

  @Override
  public List<DocumentId> read(byte[] from, int size) {
    if (size >= AHEAD_MAX) {
      return reader.read(from, size);
    }
    boolean goesOn = Arrays.compareUnsigned(from, begin) >= 0;
    while (goesOn && at < page.size() && Arrays.compareUnsigned(page.get(at).bytes(), from) < 0) {
      at++;
    }
    if (!goesOn || at + size > page.size()) {
      int ahead = goesOn && at < page.size() ? Math.min(AHEAD_MAX, 4 * page.size()) : 0;
      page = reader.read(from, Math.max(size, ahead));
      at = 0;
    }
    begin = from;
    return page.subList(at, Math.min(page.size(), at + size));
  }

  /** Discards the prefetched ids because documents were added or removed. */
  void forget() {
    page = List.of();
    at = 0;
  }
}
