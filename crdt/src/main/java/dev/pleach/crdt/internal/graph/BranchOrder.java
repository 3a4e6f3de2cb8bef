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
 */
public final class BranchOrder {
  private static final int[] NONE = {};

  private final int from;
  private final int count;

  /** For each event, numbered from 1, the edge to its last child, or 0 if it has no child. */
  private final int[] lastEdge;

  /**
   * For each edge, the previous edge of the same parent. Most events have one parent, and the edge
   * to such an event has the number of the event. The edges of {@link #mergeEvents} are numbered
   * after them.
   */
  private int[] previousEdge;

  /**
   * The events with several parents, each listed once per parent. The next field contains the first
   * edge of each such event.
   */
  private final IntList mergeEvents = new IntList();

  private final IntList firstEdges = new IntList();

  /**
   * At the first edge of an event with several parents, the number of parents that have not been
   * output yet.
   */
  private final IntList missingParents = new IntList();

  private BranchOrder(int from, int count) {
    this.from = from;
    this.count = count;
    lastEdge = new int[count + 1];
    previousEdge = new int[count + 1 + count / 2];
  }

  /**
   * Returns the events from number {@code from} on, in merge order. All earlier events are already
   * merged.
   */
  public static int[] of(Events<?> events, int from) {
    if (from == events.size()) {
      return NONE;
    }
    BranchOrder order = new BranchOrder(from, events.size() - from);
    for (int event = from; event < events.size(); event++) {
      order.link(events, event);
    }
    return order.traverse();
  }

  /** Converts an event number to a local number. All events that are already merged map to 0. */
  private int local(int event) {
    return Math.max(0, event - from + 1);
  }

  private void link(Events<?> events, int event) {
    int parents = events.parentCount(event);
    if (parents < 2) {
      addEdge(local(event), parents == 0 ? 0 : local(events.parent(event, 0)));
      return;
    }
    int first = mergeEvents.size();
    if (count + 1 + first + parents > previousEdge.length) {
      previousEdge = Arrays.copyOf(previousEdge, 2 * previousEdge.length + parents);
    }
    for (int i = 0; i < parents; i++) {
      addEdge(count + 1 + mergeEvents.size(), local(events.parent(event, i)));
      mergeEvents.add(local(event));
      firstEdges.add(first);
      missingParents.add(parents);
    }
  }

  private void addEdge(int edge, int parent) {
    previousEdge[edge] = lastEdge[parent];
    lastEdge[parent] = edge;
  }

  private int[] traverse() {
    int[] order = new int[count];
    IntList ready = new IntList();
    int event = 0;
    for (int i = 0; i < count; i++) {
      int edge = lastEdge[event];
      if (edge > 0 && edge <= count && previousEdge[edge] == 0) {
        event = edge;
      } else {
        release(edge, ready);
        event = ready.removeLast();
      }
      order[i] = event + from - 1;
    }
    return order;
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
          ready.add(mergeEvents.get(first));
        }
      }
    }
  }
}
