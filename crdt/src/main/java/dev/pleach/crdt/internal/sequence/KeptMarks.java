package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.sequence.Marks.Mark;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the marks that stay visible below a removal, because their authors gave them to characters
 * that the author of the removal had not seen (docs/spec/data.md#marks). All indexes and
 * {@linkplain SpanList positions} include hidden characters. An instance is valid until the text
 * changes.
 */
final class KeptMarks {
  /** A mark on a range of positions. */
  record Range(Mark mark, int from, int to) {}

  private record Overlap(long markOp, long removalOp) {}

  private final Causality causality;
  private final TextIds ids;

  /** The positions on which a removal keeps a mark, counted from the start of their overlap. */
  private final Map<Overlap, boolean[]> keptPositions = new HashMap<>();

  /** The ids of all characters, which are read at the first overlap. */
  private int[] characters = new int[0];

  KeptMarks(Causality causality, TextIds ids) {
    this.causality = causality;
    this.ids = ids;
  }

  /**
   * Returns the ranges on which marks are kept. If two ranges overlap, the later range wins.
   *
   * @param marks all marks with one name, in ascending order of their order keys
   */
  List<Range> find(List<Range> marks) {
    boolean[] dominatesEarlier = new boolean[marks.size()];
    long[] heads = new long[0];
    boolean hasConcurrentRemoval = false;
    for (int i = 0; i < marks.size(); i++) {
      heads = Marks.withHead(heads, marks.get(i).mark.op(), causality);
      dominatesEarlier[i] = heads.length == 1;
      hasConcurrentRemoval |= heads.length > 1 && marks.get(i).mark.isKeepingRemoval();
    }
    List<Range> kept = new ArrayList<>();
    if (hasConcurrentRemoval) {
      SortedSet<Integer> covering = new TreeSet<>(Comparator.reverseOrder());
      int from = 0;
      for (Map.Entry<Integer, List<Integer>> boundary : boundaries(marks).entrySet()) {
        if (!covering.isEmpty() && marks.get(covering.first()).mark.isKeepingRemoval()) {
          addKept(liveMarks(marks, covering, dominatesEarlier), from, boundary.getKey(), kept);
        }
        from = boundary.getKey();
        for (int index : boundary.getValue()) {
          if (!covering.remove(index)) {
            covering.add(index);
          }
        }
      }
    }
    return kept;
  }

  /** Returns the indexes of the marks that start or end at each position. */
  private static SortedMap<Integer, List<Integer>> boundaries(List<Range> marks) {
    SortedMap<Integer, List<Integer>> boundaries = new TreeMap<>();
    for (int i = 0; i < marks.size(); i++) {
      boundaries.computeIfAbsent(marks.get(i).from, _ -> new ArrayList<>()).add(i);
      boundaries.computeIfAbsent(marks.get(i).to, _ -> new ArrayList<>()).add(i);
    }
    return boundaries;
  }

  /** Returns the covering marks that no other covering mark dominates, the greatest first. */
  private List<Range> liveMarks(
      List<Range> marks, SortedSet<Integer> covering, boolean[] dominatesEarlier) {
    List<Range> live = new ArrayList<>();
    for (int index : covering) {
      long op = marks.get(index).mark.op();
      if (live.stream().noneMatch(greater -> causality.isPast(op, greater.mark.op()))) {
        live.add(marks.get(index));
      }
      if (dominatesEarlier[index]) {
        break;
      }
    }
    return live;
  }

  private void addKept(List<Range> live, int from, int to, List<Range> kept) {
    List<Range> removals = new ArrayList<>();
    List<Range> candidates = new ArrayList<>();
    for (Range range : live) {
      if (range.mark.isKeepingRemoval()) {
        removals.add(range);
      } else if (!range.mark.followsKeep()) {
        candidates.addAll(keptByAll(range, removals, from, to));
      }
    }
    Collections.reverse(candidates);
    kept.addAll(candidates);
  }

  /** Returns the parts of a range of positions on which all removals keep a mark. */
  private List<Range> keptByAll(Range mark, List<Range> removals, int from, int to) {
    boolean[] isRemoved = new boolean[to - from];
    for (Range removal : removals) {
      boolean[] kept =
          keptPositions.computeIfAbsent(
              new Overlap(mark.mark.op(), removal.mark.op()), _ -> keptBy(mark, removal));
      int offset = from - Math.max(mark.from, removal.from);
      for (int i = 0; i < isRemoved.length; i++) {
        isRemoved[i] |= !kept[offset + i];
      }
    }
    List<Range> parts = new ArrayList<>();
    int start = from;
    for (int at = from; at <= to; at++) {
      if (at == to || isRemoved[at - from]) {
        if (start < at) {
          parts.add(new Range(mark.mark, start, at));
        }
        start = at + 1;
      }
    }
    return parts;
  }

  /** Examines each run of characters in the overlap that the author of the removal had not seen. */
  private boolean[] keptBy(Range mark, Range removal) {
    int first = Math.max(mark.from, removal.from) / 2;
    int limit = (Math.min(mark.to, removal.to) + 1) / 2;
    int lastShared = Math.min(limit - 1, ids.indexAmongAll(removal.mark.last()));
    boolean[] kept = new boolean[2 * (limit - first)];
    int start = first;
    while (start < limit) {
      int end = start;
      boolean wasGiven = false;
      while (end < limit && !hasSeen(removal.mark, end)) {
        wasGiven = wasGiven || hasSeen(mark.mark, end);
        end++;
      }
      boolean isInsideRemovedLink =
          Span.isAnnotation(mark.mark.name()) && start > first && end <= lastShared;
      if (wasGiven && !isInsideRemovedLink) {
        Arrays.fill(kept, Math.max(0, 2 * (start - first) - 1), 2 * (end - first), true);
      }
      start = end + 1;
    }
    return kept;
  }

  private boolean hasSeen(Mark mark, int index) {
    int id = idAt(index);
    return id < ids.startLength() || causality.isPast(ids.opOf(id), mark.op());
  }

  private int idAt(int index) {
    if (characters.length == 0) {
      characters = ids.allIds();
    }
    return characters[index];
  }

  /** Converts a position to a position among the visible characters. */
  int toVisible(int position) {
    if (position == 2 * ids.length(true)) {
      return 2 * ids.length(false);
    }
    int id = idAt(position / 2);
    return ids.indexOf(id) + (position % 2 == 0 ? ids.indexOf(id) : ids.indexAfter(id));
  }
}
