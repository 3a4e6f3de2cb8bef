package dev.pleach.browser.store;

import java.util.List;

/** Iterates over the entries of a run, and reads one segment block at a time. */
final class RunCursor implements Cursor {
  private final SegmentFile file;
  private final List<Segment> segments;
  private final int step;
  private final boolean shouldCache;
  private int segment;
  private int block;
  private List<Entry> entries = List.of();
  private int at;

  /** Creates a cursor that ascends from a key (inclusive), or descends from it (exclusive). */
  RunCursor(SegmentFile file, SortedRun run, byte[] key, boolean isAscending) {
    this(file, run, key, isAscending, true);
  }

  /**
   * Returns an ascending cursor that does not cache blocks, for a run that is about to be replaced.
   */
  static RunCursor forMerge(SegmentFile file, SortedRun run) {
    return new RunCursor(file, run, Keys.LEAST, true, false);
  }

  private RunCursor(
      SegmentFile file, SortedRun run, byte[] key, boolean isAscending, boolean shouldCache) {
    this.file = file;
    this.shouldCache = shouldCache;
    segments = run.segments();
    step = isAscending ? 1 : -1;
    segment = run.floor(key);
    if (segment < 0) { // all keys are greater
      segment = isAscending ? 0 : -1;
      if (isDone()) {
        return;
      }
      block = file.firstBlock(segments.get(segment));
    } else {
      block = file.blockOf(segments.get(segment), key);
    }
    entries = file.block(segments.get(segment), block, shouldCache);
    at = Keys.ceiling(entries, key) - (isAscending ? 0 : 1);
    findEntry();
  }

  @Override
  public boolean isDone() {
    return segment < 0 || segment >= segments.size();
  }

  @Override
  public Entry entry() {
    return entries.get(at);
  }

  @Override
  public void advance() {
    at += step;
    findEntry();
  }

  private void findEntry() {
    while (at < 0 || at >= entries.size()) {
      nextBlock();
      if (isDone()) {
        return;
      }
      entries = file.block(segments.get(segment), block, shouldCache);
      at = step > 0 ? 0 : entries.size() - 1;
    }
  }

  private void nextBlock() {
    block += step;
    Segment current = segments.get(segment);
    if (block < file.firstBlock(current) || block >= file.blockCount(current)) {
      segment += step;
      if (!isDone()) {
        Segment next = segments.get(segment);
        block = step > 0 ? file.firstBlock(next) : file.blockCount(next) - 1;
      }
    }
  }
}
