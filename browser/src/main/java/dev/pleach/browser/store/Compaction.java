package dev.pleach.browser.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Removes from the files all data that was deleted or overwritten before the compaction began.
 * Works in steps of about one segment. Other writes may run between the steps, because they contain
 * none of the obsolete data.
 */
final class Compaction {
  /** The phases of a compaction, in the order in which they run. */
  private enum Part {
    LOG,
    MERGE,
    REWRITE,
    MOVE,
    CLEAR,
    DONE
  }

  private final Engine engine;
  private final SegmentFile segments;
  private final Merger merger;

  private Part part = Part.LOG;

  /** Segments of the oldest run that start before this key contain no obsolete data. */
  private byte[] key = Keys.LEAST;

  /** Slots before this slot contain nothing but their segments. */
  private int place;

  Compaction(Engine engine, SegmentFile segments, Merger merger) {
    this.engine = engine;
    this.segments = segments;
    this.merger = merger;
  }

  /**
   * Runs one step. Returns false if no step remains. After a failure, the caller must start a new
   * compaction.
   */
  boolean step() {
    engine.compacting(
        () -> {
          if (!hasWorked(engine.manifest().runs())) {
            part = Part.values()[part.ordinal() + 1];
          }
        });
    return part != Part.DONE;
  }

  /** Runs one step of the current phase. Returns false if the phase is complete. */
  private boolean hasWorked(List<Run> runs) {
    return switch (part) {
      case LOG -> {
        engine.makeSegments();
        yield false;
      }
      case MERGE ->
          runs.size() > 1 && isInstalled(merger.step(runs, Math.max(0, Merger.due(runs))));
      case REWRITE -> !runs.isEmpty() && rewriteNext(runs);
      case MOVE -> {
        List<Run> moved = merger.moveLast(runs);
        yield !moved.equals(runs) && isInstalled(moved);
      }
      case CLEAR -> clearNext(runs);
      case DONE -> throw new IllegalStateException("this compaction is complete");
    };
  }

  private boolean isInstalled(List<Run> runs) {
    engine.install(engine.manifest().with(runs));
    return true;
  }

  /**
   * Rewrites the next segments of the oldest run, if necessary. Merges leave behind tombstones, the
   * obsolete beginnings of partly merged segments, and small segments that fit into one slot
   * together.
   */
  private boolean rewriteNext(List<Run> runs) {
    List<Segment> all = runs.get(runs.size() - 1).segments();
    int from = 0;
    while (from < all.size() && Keys.compare(all.get(from).first(), key) < 0) {
      from++;
    }
    if (from == all.size()) {
      return false;
    }
    Segment segment = all.get(from);
    key = Arrays.copyOf(segment.first(), segment.first().length + 1);
    int to = from + Math.max(1, segments.fitting(all.subList(from, all.size())));
    if (to == from + 1 && segment.freed() == 0 && segments.countsWholly(segment)) {
      return true;
    }
    List<Segment> oldest = new ArrayList<>(all.subList(0, from));
    oldest.addAll(merger.valuesOf(all.subList(from, to)));
    oldest.addAll(all.subList(to, all.size()));
    List<Run> changed = new ArrayList<>(runs);
    changed.set(runs.size() - 1, Run.of(oldest));
    return isInstalled(changed);
  }

  private boolean clearNext(List<Run> runs) {
    if (segments.clear(place++, runs)) {
      return true;
    }
    engine.clearRest();
    return false;
  }
}
