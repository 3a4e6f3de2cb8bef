package dev.pleach.browser.store;

import java.util.Iterator;
import java.util.NavigableMap;
import java.util.Optional;

/** Iterates over in-memory entries, which must not change during the iteration. */
final class MemoryCursor implements Cursor {
  private final Iterator<Entry> rest;
  private Optional<Entry> present = Optional.empty();

  private MemoryCursor(Iterator<Entry> rest) {
    this.rest = rest;
    advance();
  }

  /** Returns a cursor that ascends from a key (inclusive), or descends from it (exclusive). */
  static Cursor of(NavigableMap<byte[], Entry> entries, byte[] key, boolean isUp) {
    return new MemoryCursor(
        (isUp ? entries.tailMap(key, true) : entries.headMap(key, false).descendingMap())
            .values()
            .iterator());
  }

  @Override
  public boolean isDone() {
    return present.isEmpty();
  }

  @Override
  public Entry entry() {
    return present.orElseThrow();
  }

  @Override
  public void advance() {
    present = rest.hasNext() ? Optional.of(rest.next()) : Optional.empty();
  }
}
