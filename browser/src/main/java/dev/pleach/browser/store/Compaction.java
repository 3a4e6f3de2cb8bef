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
  private enum Phase {
    LOG,
    MERGE,
    REWRITE,
    MOVE,
    CLEAR,
    DONE
  }

  private final LsmTree tree;
  private final SegmentFile segments;
  private final RunMerger merger;

  private Phase phase = Phase.LOG;

  /** Segments of the oldest run that start before this key contain no obsolete data. */
  private byte[] key = Keys.LEAST;

  /** Slots before this slot contain nothing but their segments. */
  private int slot;

  Compaction(LsmTree tree, SegmentFile segments, RunMerger merger) {
    this.tree = tree;
    this.segments = segments;
    this.merger = merger;
  }

  /**
   * Runs one step. Returns false if no step remains. After a failure, the caller must start a new
   * compaction.
   */
  boolean step() {
    tree.runCompactionStep(
        () -> {
          if (!runPhaseStep(tree.manifest().runs())) {
            phase = Phase.values()[phase.ordinal() + 1];
          }
        });
    return phase != Phase.DONE;
  }

  /** Runs one step of the current phase. Returns false if the phase is complete. */
  private boolean runPhaseStep(List<SortedRun> runs) {
    return switch (phase) {
      case LOG -> {
        tree.flushMemtable();
        yield false;
      }
      case MERGE ->
          runs.size() > 1
              && installRuns(merger.step(runs, Math.max(0, RunMerger.nextRunToMerge(runs))));
      case REWRITE -> !runs.isEmpty() && rewriteNext(runs);
      case MOVE -> {
        List<SortedRun> moved = merger.moveLast(runs);
        yield !moved.equals(runs) && installRuns(moved);
      }
      case CLEAR -> clearNext(runs);
      case DONE -> throw new IllegalStateException("this compaction is complete");
    };
  }

  private boolean installRuns(List<SortedRun> runs) {
    tree.install(tree.manifest().with(runs));
    return true;
  }

  /**
   * Rewrites the next segments of the oldest run, if necessary. Merges leave behind tombstones, the
   * obsolete beginnings of partly merged segments, and small segments that fit into one slot
   * together.
   */
  private boolean rewriteNext(List<SortedRun> runs) {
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
    int to = from + Math.max(1, segments.countFittingInSlot(all.subList(from, all.size())));
    if (to == from + 1 && segment.freed() == 0 && segments.hasNoObsoletePrefix(segment)) {
      return true;
    }
    List<Segment> oldest = new ArrayList<>(all.subList(0, from));
    oldest.addAll(merger.rewriteLiveValues(all.subList(from, to)));
    oldest.addAll(all.subList(to, all.size()));
    List<SortedRun> changed = new ArrayList<>(runs);
    changed.set(runs.size() - 1, SortedRun.of(oldest));
    return installRuns(changed);
  }

  private boolean clearNext(List<SortedRun> runs) {
    if (segments.clear(slot++, runs)) {
      return true;
    }
    tree.clearLogAndManifests();
    return false;
  }
}
