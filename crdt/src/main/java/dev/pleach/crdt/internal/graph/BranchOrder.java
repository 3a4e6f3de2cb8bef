package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.Events;
import java.util.Arrays;

/**
 * Computes the order in which a batch of events is merged, which is a causal order that processes
 * one branch at a time.
 *
 * <p>Peers send blocks by height, so concurrent branches arrive interleaved. An index is resolved
 * at the version that its author saw, and switching between two branches takes time proportional to
 * the ops in both. Each branch is therefore followed as far as possible.
 *
 * <p>The order consists of ranges of consecutive events of one chain, in which each later event has
 * the previous event as its only parent. Ranges are numbered from 1, and 0 stands for the merged
 * events.
 */
public final class BranchOrder {
  /** The number of ranges that are scanned before a binary search. Most parents are recent. */
  private static final int NEARBY_RANGES = 16;

  /** Receives the events from {@code from} up to but excluding {@code to}. */
  public interface RangeConsumer {
    void accept(int from, int to);
  }

  /** The first event of each range, followed by the number of all events. */
  private final IntList starts;

  private final int count;

  /** For each range, numbered from 1, the edge to its last child, or 0 if it has no child. */
  private final int[] lastEdge;

  /**
   * For each edge, the previous edge of the same parent. Most ranges have one parent, and the edge
   * to such a range has the number of the range. The edges of {@link #mergeRanges} are numbered
   * after them.
   */
  private int[] previousEdge;

  /**
   * The ranges with several parents, each listed once per parent. The next field contains the first
   * edge of each such range.
   */
  private final IntList mergeRanges = new IntList();

  private final IntList firstEdges = new IntList();

  /**
   * At the first edge of a range with several parents, the number of parents that have not been
   * output yet.
   */
  private final IntList missingParents = new IntList();

  private BranchOrder(IntList starts) {
    this.starts = starts;
    count = starts.size() - 1;
    lastEdge = new int[count + 1];
    previousEdge = new int[count + 1 + count / 2];
  }

  /**
   * Passes the events from number {@code from} on to the consumer, in merge order. All earlier
   * events are already merged.
   */
  public static void forEachRange(Events<?> events, int from, RangeConsumer consumer) {
    IntList starts = new IntList();
    for (int event = from; event < events.size(); event = endOfRange(events, event)) {
      starts.add(event);
    }
    starts.add(events.size());
    BranchOrder order = new BranchOrder(starts);
    for (int range = 1; range <= order.count; range++) {
      order.link(events, range);
    }
    order.traverse(consumer);
  }

  /** Returns the event after the range that starts with the given event. */
  public static int endOfRange(Events<?> events, int first) {
    int chain = events.chain(first);
    int end = first + 1;
    while (end < events.size()
        && events.parentCount(end) == 1
        && events.parent(end, 0) == end - 1
        && events.chain(end) == chain) {
      end++;
    }
    return end;
  }

  /** Returns the range that contains a parent of the range {@code child}. */
  private int rangeOf(int parent, int child) {
    for (int range = child - 1; range > Math.max(0, child - NEARBY_RANGES); range--) {
      if (starts.get(range - 1) <= parent) {
        return range;
      }
    }
    return starts.countBelow(parent + 1);
  }

  private void link(Events<?> events, int range) {
    int event = starts.get(range - 1);
    int parents = events.parentCount(event);
    if (parents < 2) {
      addEdge(range, parents == 0 ? 0 : rangeOf(events.parent(event, 0), range));
      return;
    }
    int first = mergeRanges.size();
    if (count + 1 + first + parents > previousEdge.length) {
      previousEdge = Arrays.copyOf(previousEdge, 2 * previousEdge.length + parents);
    }
    for (int i = 0; i < parents; i++) {
      addEdge(count + 1 + mergeRanges.size(), rangeOf(events.parent(event, i), range));
      mergeRanges.add(range);
      firstEdges.add(first);
      missingParents.add(parents);
    }
  }

  private void addEdge(int edge, int parent) {
    previousEdge[edge] = lastEdge[parent];
    lastEdge[parent] = edge;
  }

  private void traverse(RangeConsumer consumer) {
    IntList ready = new IntList();
    int range = 0;
    for (int i = 0; i < count; i++) {
      release(lastEdge[range], ready);
      range = ready.removeLast();
      consumer.accept(starts.get(range - 1), starts.get(range));
    }
  }

  /** Adds the children whose parents have all been output to {@code ready}. */
  private void release(int last, IntList ready) {
    for (int edge = last; edge > 0; edge = previousEdge[edge]) {
      if (edge <= count) {
        ready.add(edge);
      } else {
        int first = firstEdges.get(edge - count - 1);
        missingParents.set(first, missingParents.get(first) - 1);
        if (missingParents.get(first) == 0) {
          ready.add(mergeRanges.get(first));
        }
      }
    }
  }
}
