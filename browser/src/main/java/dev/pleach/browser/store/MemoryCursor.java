package dev.pleach.browser.store;

import java.util.Iterator;
import java.util.NavigableMap;
import java.util.Optional;

/** Iterates over in-memory entries, which must not change during the iteration. */
final class MemoryCursor implements Cursor {
  private final Iterator<Entry> remaining;
  private Optional<Entry> current = Optional.empty();

  private MemoryCursor(Iterator<Entry> remaining) {
    this.remaining = remaining;
    advance();
  }

  /** Returns a cursor that ascends from a key (inclusive), or descends from it (exclusive). */
  static Cursor of(NavigableMap<byte[], Entry> entries, byte[] key, boolean isAscending) {
    return new MemoryCursor(
        (isAscending ? entries.tailMap(key, true) : entries.headMap(key, false).descendingMap())
            .values()
            .iterator());
  }

  @Override
  public boolean isDone() {
    return current.isEmpty();
  }

  @Override
  public Entry entry() {
    return current.orElseThrow();
  }

  @Override
  public void advance() {
    current = remaining.hasNext() ? Optional.of(remaining.next()) : Optional.empty();
  }
}
