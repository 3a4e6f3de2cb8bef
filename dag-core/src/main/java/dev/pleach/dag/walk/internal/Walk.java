package dev.pleach.dag.walk.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Traverses a directed acyclic graph of any node type, independently of blocks and stores.
 *
 * <p>The node type must provide equality, a function that returns the parents of a node, and an
 * order in which every node is greater than its parents (for blocks, {@code Block.TOPOLOGICAL}).
 * Every traversal is a loop over one priority queue, so a deep graph uses no stack. Memory grows
 * with the number of nodes that are queued at the same time, which is the width of the graph and
 * not its length. In {@link #missing}, memory also grows with the result.
 *
 * <p>The methods are pure functions, and are thread-safe if the given functions are. They throw
 * {@link IllegalArgumentException} if a parent is not less than its child, because the traversal
 * might not terminate.
 */
public final class Walk {
  private static final byte WANTED = 1;
  private static final byte UNWANTED = 2;

  private Walk() {}

  /**
   * Visits, in descending order, the nodes that are reachable from {@code from} but not from {@code
   * without}. A node is reachable from itself and from its descendants.
   *
   * <p>Nodes are processed in descending order, and each node inherits the colours of its
   * descendants. The traversal ends as soon as the queue contains no wanted node. The cost is
   * therefore the size of the difference plus the width of the gap, and does not depend on the
   * length of the history.
   */
  public static <N> void difference(
      Collection<? extends N> from,
      Collection<? extends N> without,
      Comparator<? super N> order,
      Function<? super N, ? extends Collection<? extends N>> parents,
      Consumer<? super N> visitor) {
    PriorityQueue<N> queue = new PriorityQueue<>(order.reversed());
    Map<N, Byte> colours = new HashMap<>();
    ColouredQueue<N> colouring = new ColouredQueue<>(queue, colours);
    from.forEach(node -> colouring.colour(node, WANTED));
    without.forEach(node -> colouring.colour(node, UNWANTED));
    while (colouring.wantedQueued > 0) {
      N node = queue.remove();
      byte colour = colouring.take(node);
      if (colour == WANTED) {
        visitor.accept(node);
      }
      byte inherited = (colour & UNWANTED) != 0 ? UNWANTED : WANTED;
      for (N parent : parents.apply(node)) {
        checkOrder(order, parent, node);
        colouring.colour(parent, inherited);
      }
    }
  }

  /**
   * Returns the nodes that {@link #difference} visits, in ascending order, so that parents come
   * before their children.
   */
  public static <N> List<N> missing(
      Collection<? extends N> from,
      Collection<? extends N> without,
      Comparator<? super N> order,
      Function<? super N, ? extends Collection<? extends N>> parents) {
    List<N> found = new ArrayList<>();
    difference(from, without, order, parents, found::add);
    Collections.reverse(found);
    return found;
  }

  /**
   * Returns true if {@code ancestor} is {@code node} itself or one of its ancestors. Only nodes
   * greater than {@code ancestor} are expanded.
   */
  public static <N> boolean isAncestorOrSelf(
      N ancestor,
      N node,
      Comparator<? super N> order,
      Function<? super N, ? extends Collection<? extends N>> parents) {
    PriorityQueue<N> queue = new PriorityQueue<>(order.reversed());
    Set<N> queued = new HashSet<>();
    queue.add(node);
    while (!queue.isEmpty() && order.compare(queue.element(), ancestor) >= 0) {
      N next = queue.remove();
      queued.remove(next);
      if (next.equals(ancestor)) {
        return true;
      }
      for (N parent : parents.apply(next)) {
        checkOrder(order, parent, next);
        if (queued.add(parent)) {
          queue.add(parent);
        }
      }
    }
    return false;
  }

  private static <N> void checkOrder(Comparator<? super N> order, N parent, N node) {
    if (order.compare(parent, node) >= 0) {
      throw new IllegalArgumentException(
          parent + " is a parent of " + node + " but is not less than it");
    }
  }

  /**
   * A priority queue that stores, for each queued node, the union of the colours of its
   * descendants.
   */
  private static final class ColouredQueue<N> {
    private final PriorityQueue<N> queue;
    private final Map<N, Byte> colours;
    private int wantedQueued;

    ColouredQueue(PriorityQueue<N> queue, Map<N, Byte> colours) {
      this.queue = queue;
      this.colours = colours;
    }

    void colour(N node, byte colour) {
      Byte before = colours.get(node);
      if (before == null) {
        queue.add(node);
      }
      byte after = (byte) ((before == null ? 0 : before) | colour);
      colours.put(node, after);
      wantedQueued += (after == WANTED ? 1 : 0) - (before != null && before == WANTED ? 1 : 0);
    }

    byte take(N node) {
      byte colour = Objects.requireNonNull(colours.remove(node), "queued without a colour");
      wantedQueued -= colour == WANTED ? 1 : 0;
      return colour;
    }
  }
}
