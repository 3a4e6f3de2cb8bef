package dev.pleach.browser.store;

import java.util.ArrayList;
import java.util.List;

/**
 * Merges runs, so that their number stays small. A run that reaches a quarter of the size of the
 * next older run is merged into that run, smallest keys first and one segment at a time. Each step
 * leaves a consistent state, so no work is lost if the next step runs much later.
 */
final class RunMerger {
  private static final int SIZE_RATIO = 4;

  private final SegmentFile file;
  private final Limits limits;

  RunMerger(SegmentFile file, Limits limits) {
    this.file = file;
    this.limits = limits;
  }

  /**
   * Returns the index of the run that should be merged into the next older run, or -1 if there is
   * none.
   */
  static int nextRunToMerge(List<SortedRun> runs) {
    for (int i = 0; i + 1 < runs.size(); i++) {
      SortedRun newer = runs.get(i);
      SortedRun older = runs.get(i + 1);
      if (newer.isDraining()
          || !older.isDraining() && SIZE_RATIO * (newer.bytes() + newer.freed()) >= older.bytes()) {
        return i;
      }
    }
    return -1;
  }

  /** Merges about one segment of two adjacent runs, and returns the new list of all runs. */
  List<SortedRun> step(List<SortedRun> runs, int at) {
    SortedRun newer = runs.get(at);
    SortedRun older = runs.get(at + 1);
    int untouched = countSegmentsBefore(older, newer.segments().get(0).first());
    List<Segment> merged = new ArrayList<>(older.segments().subList(0, untouched));
    List<Segment> rest = older.segments().subList(untouched, older.segments().size());
    Cursor fromNewer = RunCursor.forMerge(file, newer);
    Cursor fromOlder = RunCursor.forMerge(file, SortedRun.of(rest));
    merged.addAll(merge(fromNewer, fromOlder, rest, at + 2 == runs.size()));
    merged.addAll(remainingSegments(older, fromOlder));
    List<SortedRun> changed = new ArrayList<>(runs);
    changed.set(at, new SortedRun(remainingSegments(newer, fromNewer), true));
    changed.set(at + 1, SortedRun.of(merged));
    return changed;
  }

  /** Returns the number of segments of a run that contain only keys less than the given key. */
  private int countSegmentsBefore(SortedRun run, byte[] key) {
    Cursor cursor = new RunCursor(file, run, key, true);
    return cursor.isDone() ? run.segments().size() : run.floor(cursor.entry().key());
  }

  private static List<Segment> remainingSegments(SortedRun run, Cursor cursor) {
    return cursor.isDone() ? List.of() : run.from(cursor.entry().key());
  }

  /**
   * Writes a merged segment. If the newer run has no keys for the remainder of an older segment,
   * that remainder is written too, so that no segment is left with only a few entries.
   */
  private List<Segment> merge(
      Cursor newer, Cursor older, List<Segment> olderSegments, boolean isOldest) {
    Cursor merged = new MergedCursor(List.of(newer, older), true);
    SegmentWriter segment = file.newWriter();
    List<Entry> entries = new ArrayList<>();
    boolean isFull = false;
    int next = 1;
    for (long bytes = 0; !merged.isDone() && bytes < 2L * limits.slotBytes(); merged.advance()) {
      Entry entry = merged.entry();
      if (next < olderSegments.size()
          && Keys.compare(entry.key(), olderSegments.get(next).first()) >= 0) {
        next++;
        if (isUntouched(newer, olderSegments, next)
            && (segment.isEmpty() || segment.isHalfFull())) {
          break;
        }
      }
      bytes += entry.bytes();
      if (entry.isTombstone() && isOldest) {
        bytes += entry.freed();
        continue;
      }
      if (!isFull && !segment.fits(entry)) {
        if (!isUntouched(newer, olderSegments, next)) {
          break;
        }
        isFull = true;
      }
      entries.add(entry);
      if (!isFull) {
        segment.add(entry);
      }
    }
    return isFull
        ? writeInHalves(entries)
        : segment.isEmpty() ? List.of() : List.of(file.write(segment));
  }

  private List<Segment> writeInHalves(List<Entry> entries) {
    long half = entries.stream().mapToLong(Entry::bytes).sum() / 2;
    List<Segment> written = new ArrayList<>();
    SegmentWriter segment = file.newWriter();
    long bytes = 0;
    for (Entry entry : entries) {
      if (!segment.fits(entry) || bytes >= half) {
        written.add(file.write(segment));
        segment = file.newWriter();
        bytes = 0;
      }
      segment.add(entry);
      bytes += entry.bytes();
    }
    written.add(file.write(segment));
    return written;
  }

  /** Returns true if the newer run has no more keys for the segment before index {@code next}. */
  private static boolean isUntouched(Cursor newer, List<Segment> olderSegments, int next) {
    return newer.isDone()
        || next < olderSegments.size()
            && Keys.compare(newer.entry().key(), olderSegments.get(next).first()) >= 0;
  }

  /** Rewrites segments of the oldest run with only their live values. */
  List<Segment> rewriteLiveValues(List<Segment> segments) {
    List<Segment> written = new ArrayList<>();
    SegmentWriter values = file.newWriter();
    Cursor cursor = RunCursor.forMerge(file, SortedRun.of(segments));
    for (; !cursor.isDone(); cursor.advance()) {
      if (cursor.entry().isTombstone()) {
        continue;
      }
      if (!values.fits(cursor.entry())) {
        written.add(file.write(values));
        values = file.newWriter();
      }
      values.add(cursor.entry());
    }
    if (!values.isEmpty()) {
      written.add(file.write(values));
    }
    return written;
  }

  /** Moves the last segment of the file to earlier free slots, if there are any. */
  List<SortedRun> moveLast(List<SortedRun> runs) {
    return runs.stream()
        .map(run -> new SortedRun(moved(run.segments()), run.isDraining()))
        .toList();
  }

  private List<Segment> moved(List<Segment> segments) {
    return segments.stream().map(s -> file.isLast(s) ? file.moveDown(s) : s).toList();
  }
}
