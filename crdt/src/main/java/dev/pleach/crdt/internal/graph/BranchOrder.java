package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.Events;
import java.util.Arrays;

/**
 * The order in which events that arrive together are merged: causal, and branch by branch.
 *
 * <p>Peers send blocks by height, so branches that were written apart arrive in turns. Where an
 * index points is found out at the version of its author, and going from one branch to the other
 * takes as long as what both have written: so each is followed as far as it goes.
 */
public final class BranchOrder {
  private static final int[] NONE = {};

  private final int from;
  private final int count;

  /** By event, from 1: its last child as an edge. 0 is none. */
  private final int[] lastEdge;

  /**
   * By edge: the one before it of the same parent. Most events have one parent, and the edge to it
   * has their own number; the edges of {@link #meetings} follow.
   */
  private int[] edgeBefore;

  /** The events with several parents, each once for every parent; where its edges begin. */
  private final Ints meetings = new Ints();

  private final Ints firstEdges = new Ints();

  /** At the first edge of such an event: how many of its parents are still to come. */
  private final Ints missing = new Ints();

  private BranchOrder(int from, int count) {
    this.from = from;
    this.count = count;
    lastEdge = new int[count + 1];
    edgeBefore = new int[count + 1 + count / 2];
  }

  /** Returns the events from a number on; all before it are merged already. */
  public static int[] of(Events<?> events, int from) {
    if (from == events.size()) {
      return NONE;
    }
    BranchOrder order = new BranchOrder(from, events.size() - from);
    for (int event = from; event < events.size(); event++) {
      order.link(events, event);
    }
    return order.follow();
  }

  /** What is merged already stands here as one event, number 0. */
  private int local(int event) {
    return Math.max(0, event - from + 1);
  }

  private void link(Events<?> events, int event) {
    int parents = events.parentCount(event);
    if (parents < 2) {
      hang(local(event), parents == 0 ? 0 : local(events.parent(event, 0)));
      return;
    }
    int first = meetings.size();
    if (count + 1 + first + parents > edgeBefore.length) {
      edgeBefore = Arrays.copyOf(edgeBefore, 2 * edgeBefore.length + parents);
    }
    for (int i = 0; i < parents; i++) {
      hang(count + 1 + meetings.size(), local(events.parent(event, i)));
      meetings.add(local(event));
      firstEdges.add(first);
      missing.add(parents);
    }
  }

  private void hang(int edge, int parent) {
    edgeBefore[edge] = lastEdge[parent];
    lastEdge[parent] = edge;
  }

  private int[] follow() {
    int[] order = new int[count];
    Ints ready = new Ints();
    int event = 0;
    for (int i = 0; i < count; i++) {
      int edge = lastEdge[event];
      if (edge > 0 && edge <= count && edgeBefore[edge] == 0) {
        event = edge;
      } else {
        release(edge, ready);
        event = ready.removeLast();
      }
      order[i] = event + from - 1;
    }
    return order;
  }

  /** Adds the children that have waited for nothing else. */
  private void release(int last, Ints ready) {
    for (int edge = last; edge > 0; edge = edgeBefore[edge]) {
      if (edge <= count) {
        ready.add(edge);
      } else {
        int first = firstEdges.get(edge - count - 1);
        missing.set(first, missing.get(first) - 1);
        if (missing.get(first) == 0) {
          ready.add(meetings.get(first));
        }
      }
    }
  }
}
