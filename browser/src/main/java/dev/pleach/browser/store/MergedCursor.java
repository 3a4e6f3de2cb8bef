package dev.pleach.browser.store;

import java.util.List;

/**
 * Merges the entries of several cursors in key order. If several cursors have the same key, the
 * newest entry wins.
 */
final class MergedCursor implements Cursor {
  private final List<Cursor> sources;
  private final int sign;
  private int newest;

  /**
   * Merges cursors that have the same direction.
   *
   * @param sources the cursors, newest first
   */
  MergedCursor(List<Cursor> sources, boolean isAscending) {
    this.sources = sources;
    sign = isAscending ? 1 : -1;
    selectNext();
  }

  @Override
  public boolean isDone() {
    return newest < 0;
  }

  @Override
  public Entry entry() {
    return sources.get(newest).entry();
  }

  @Override
  public void advance() {
    byte[] key = entry().key();
    for (Cursor source : sources) {
      if (!source.isDone() && Keys.compare(source.entry().key(), key) == 0) {
        source.advance();
      }
    }
    selectNext();
  }

  private void selectNext() {
    newest = -1;
    for (int i = 0; i < sources.size(); i++) {
      if (!sources.get(i).isDone()
          && (newest < 0 || sign * Keys.compare(sources.get(i).entry().key(), entry().key()) < 0)) {
        newest = i;
      }
    }
  }
}
