package dev.pleach.crdt.internal.sequence;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list whose changed copies share all but O(log n) of their memory. Each item has two
 * weights, and an item can be found by its index or by the total weight before the item.
 * Thread-safe.
 *
 * <p>The list is a weight-balanced tree with the parameters 3 and 2.
 */
@SuppressWarnings("ReferenceEquality") // copies share their subtrees
public final class PersistentList<T extends PersistentList.Item> extends AbstractList<T> {

  /** Selects one of the two weights of an item. */
  public enum Measure {
    FIRST,
    SECOND
  }

  /** An item whose weights never change, and are not negative. */
  public interface Item {
    default int weight(Measure measure) {
      return 0;
    }
  }

  private static final class Tree {
    static final Tree EMPTY = new Tree();

    final Tree left;
    final Item item;
    final Tree right;
    final int size;
    final int first;
    final int second;

    private Tree() {
      left = this;
      item = new Item() {};
      right = this;
      size = 0;
      first = 0;
      second = 0;
    }

    Tree(Tree left, Item item, Tree right) {
      this.left = left;
      this.item = item;
      this.right = right;
      size = left.size + 1 + right.size;
      first = left.first + item.weight(Measure.FIRST) + right.first;
      second = left.second + item.weight(Measure.SECOND) + right.second;
    }

    int weight(Measure measure) {
      return measure == Measure.FIRST ? first : second;
    }

    Tree child(boolean isRight) {
      return isRight ? right : left;
    }

    boolean outweighs(Tree other) {
      return size + 1L > 3 * (other.size + 1L);
    }
  }

  private final Tree root;

  private PersistentList(Tree root) {
    this.root = root;
  }

  public static <T extends Item> PersistentList<T> empty() {
    return new PersistentList<>(Tree.EMPTY);
  }

  /** Copies a list. Copying a persistent list takes constant time. */
  public static <T extends Item> PersistentList<T> from(List<? extends T> items) {
    return new PersistentList<>(
        items instanceof PersistentList<?> same ? same.root : build(items, 0, items.size()));
  }

  private static Tree build(List<? extends Item> items, int from, int to) {
    int middle = (from + to) >>> 1;
    return from == to
        ? Tree.EMPTY
        : new Tree(build(items, from, middle), items.get(middle), build(items, middle + 1, to));
  }

  @Override
  public int size() {
    return root.size;
  }

  @Override
  public T get(int index) {
    if (index < 0 || index >= size()) {
      throw new IndexOutOfBoundsException(index + " of " + size());
    }
    return itemOf(nodeAt(root, index));
  }

  @SuppressWarnings("unchecked")
  private T itemOf(Tree node) {
    return (T) node.item;
  }

  private static Tree nodeAt(Tree tree, int index) {
    Tree at = tree;
    int rest = index;
    while (rest != at.left.size) {
      boolean isRight = rest > at.left.size;
      rest -= isRight ? at.left.size + 1 : 0;
      at = at.child(isRight);
    }
    return at;
  }

  /** Returns the total weight of all items. */
  public int weight(Measure measure) {
    return root.weight(measure);
  }

  /** Returns the total weight of the items before an index. */
  public int weightBefore(Measure measure, int index) {
    int total = 0;
    int rest = index;
    Tree at = root;
    while (at.size > 0) {
      boolean isRight = rest > at.left.size;
      if (isRight) {
        total += at.weight(measure) - at.right.weight(measure);
        rest -= at.left.size + 1;
      }
      at = at.child(isRight);
    }
    return total;
  }

  /** Returns the index of the first item that ends after an offset, or the size if no item does. */
  public int indexAt(Measure measure, int offset) {
    int index = 0;
    int rest = offset;
    Tree at = root;
    while (at.size > 0) {
      int end = at.weight(measure) - at.right.weight(measure);
      boolean isRight = rest >= end;
      if (isRight) {
        index += at.left.size + 1;
        rest -= end;
      }
      at = at.child(isRight);
    }
    return index;
  }

  /**
   * Searches a sorted list, with the result of {@link java.util.Collections#binarySearch}.
   *
   * @param order returns a negative number for an item that precedes the wanted item
   */
  public int search(ToIntFunction<? super T> order) {
    int index = 0;
    Tree at = root;
    while (at.size > 0) {
      int compared = order.applyAsInt(itemOf(at));
      if (compared == 0) {
        return index + at.left.size;
      }
      index += compared < 0 ? at.left.size + 1 : 0;
      at = at.child(compared < 0);
    }
    return -index - 1;
  }

  /**
   * Returns a copy of a sorted list in which the item that {@link #search} finds or misses is set
   * or, for null, removed.
   */
  public PersistentList<T> withSorted(ToIntFunction<? super T> order, @Nullable T item) {
    int found = search(order);
    int index = found < 0 ? -found - 1 : found;
    return splice(index, found < 0 ? index : index + 1, item == null ? List.of() : List.of(item));
  }

  /** Returns a copy with one replaced item. */
  public PersistentList<T> with(int index, T item) {
    return splice(index, index + 1, List.of(item));
  }

  /** Returns a copy in which the items from an index up to but excluding another are replaced. */
  public PersistentList<T> splice(int from, int to, List<? extends T> items) {
    return from == to && items.isEmpty()
        ? this
        : new PersistentList<>(splice(root, from, to, build(items, 0, items.size())));
  }

  private static Tree splice(Tree tree, int from, int to, Tree added) {
    int own = tree.left.size;
    if (from == 0 && to == tree.size) {
      return added;
    }
    if (from == to && added.size == 0) {
      return tree;
    }
    if (to <= own) {
      return join(splice(tree.left, from, to, added), tree.item, tree.right);
    }
    if (from > own) {
      return join(tree.left, tree.item, splice(tree.right, from - own - 1, to - own - 1, added));
    }
    Tree left = splice(tree.left, from, own, added.left);
    Tree right = splice(tree.right, 0, to - own - 1, added.right);
    if (added.size > 0) {
      return join(left, added.item, right);
    }
    return right.size == 0
        ? left
        : join(left, nodeAt(right, 0).item, splice(right, 0, 1, Tree.EMPTY));
  }

  private static Tree join(Tree left, Item item, Tree right) {
    if (left.outweighs(right)) {
      return balance(left.left, left.item, join(left.right, item, right));
    }
    return right.outweighs(left)
        ? balance(join(left, item, right.left), right.item, right.right)
        : new Tree(left, item, right);
  }

  private static Tree balance(Tree left, Item item, Tree right) {
    if (right.outweighs(left)) {
      Tree inner = right.left;
      return inner.size + 1 < 2 * (right.right.size + 1)
          ? new Tree(new Tree(left, item, inner), right.item, right.right)
          : new Tree(
              new Tree(left, item, inner.left),
              inner.item,
              new Tree(inner.right, right.item, right.right));
    }
    if (left.outweighs(right)) {
      Tree inner = left.right;
      return inner.size + 1 < 2 * (left.left.size + 1)
          ? new Tree(left.left, left.item, new Tree(inner, item, right))
          : new Tree(
              new Tree(left.left, left.item, inner.left),
              inner.item,
              new Tree(inner.right, item, right));
    }
    return new Tree(left, item, right);
  }

  /**
   * The numbers of equal items at the start and at the end of two lists. The two parts do not
   * overlap.
   */
  public record CommonEnds(int prefix, int suffix) {
    /** Returns the items of one of the lists that are in neither part. */
    public <T> List<T> middleOf(List<T> list) {
      return new ArrayList<>(list.subList(prefix, list.size() - suffix));
    }
  }

  /** Compares the ends of two lists, without visiting the items in shared subtrees. */
  public CommonEnds commonEnds(PersistentList<T> other) {
    int shorter = Math.min(size(), other.size());
    int prefix = countCommon(other, false, shorter);
    return new CommonEnds(prefix, countCommon(other, true, shorter - prefix));
  }

  private int countCommon(PersistentList<T> other, boolean isFromEnd, int limit) {
    int count = 0;
    while (count < limit) {
      Tree one = subtreeAfter(count, isFromEnd);
      Tree two = other.subtreeAfter(count, isFromEnd);
      while (one != two) {
        if (one.size > two.size) {
          one = one.child(isFromEnd);
        } else {
          two = two.child(isFromEnd);
        }
      }
      if (one.size == 0 && !itemAfter(count, isFromEnd).equals(other.itemAfter(count, isFromEnd))) {
        return count;
      }
      count += Math.max(1, one.size);
    }
    return limit;
  }

  private T itemAfter(int count, boolean isFromEnd) {
    return get(isFromEnd ? size() - 1 - count : count);
  }

  /** Returns the largest subtree that begins after a number of items. The subtree may be empty. */
  private Tree subtreeAfter(int count, boolean isFromEnd) {
    Tree at = root;
    int rest = count;
    while (rest > 0) {
      int near = at.child(isFromEnd).size;
      at = at.child(isFromEnd != (rest > near));
      rest -= rest > near ? near + 1 : 0;
    }
    return at;
  }

  /** A range of an earlier list and the range that replaces it. The ends are exclusive. */
  public record Difference(int earlierFrom, int earlierTo, int from, int to) {}

  /**
   * Returns ascending, disjoint ranges outside which both lists have identical items in the same
   * order. A range may also contain identical items. Shared subtrees are not visited, so the
   * comparison takes O(log n) time per change, and at most linear time.
   */
  public List<Difference> differences(PersistentList<T> earlier) {
    Comparison comparison = new Comparison();
    comparison.compare(List.of(earlier.root), List.of(root), Math.max(size(), earlier.size()));
    return comparison.differences;
  }

  /**
   * Compares two sequences of parts from left to right. A part is a subtree or a single item. A
   * splice never reorders subtrees, so shared subtrees have the same order in both lists.
   */
  private static final class Comparison {
    final List<Difference> differences = new ArrayList<>();
    private int earlierIndex;
    private int index;

    /** Compares sequences whose subtrees have at most the given size. */
    void compare(List<Object> earlier, List<Object> later, int sizeMax) {
      int start = 0;
      int earlierEnd = earlier.size();
      int end = later.size();
      while (start < Math.min(earlierEnd, end) && earlier.get(start) == later.get(start)) {
        skip(later.get(start++));
      }
      while (start < Math.min(earlierEnd, end)
          && earlier.get(earlierEnd - 1) == later.get(end - 1)) {
        earlierEnd--;
        end--;
      }
      List<Object> removed = earlier.subList(start, earlierEnd);
      List<Object> added = later.subList(start, end);
      if (sizeMax > 0 && !removed.isEmpty() && !added.isEmpty()) {
        compareBetweenShared(split(removed, sizeMax / 2), split(added, sizeMax / 2), sizeMax / 2);
      } else if (!removed.isEmpty() || !added.isEmpty()) {
        int earlierFrom = earlierIndex;
        int from = index;
        removed.forEach(part -> earlierIndex += sizeOf(part));
        added.forEach(part -> index += sizeOf(part));
        differences.add(new Difference(earlierFrom, earlierIndex, from, index));
      }
      later.subList(end, later.size()).forEach(this::skip);
    }

    private void compareBetweenShared(List<Object> earlier, List<Object> later, int sizeMax) {
      Map<Tree, Integer> positions = new HashMap<>();
      for (int i = 0; i < earlier.size(); i++) {
        if (earlier.get(i) instanceof Tree tree) {
          positions.put(tree, i);
        }
      }
      int earlierStart = 0;
      int start = 0;
      for (int i = 0; i < later.size(); i++) {
        int match = later.get(i) instanceof Tree tree ? positions.getOrDefault(tree, -1) : -1;
        if (match >= earlierStart) {
          compare(earlier.subList(earlierStart, match), later.subList(start, i), sizeMax);
          skip(later.get(i));
          earlierStart = match + 1;
          start = i + 1;
        }
      }
      compare(
          earlier.subList(earlierStart, earlier.size()),
          later.subList(start, later.size()),
          sizeMax);
    }

    private void skip(Object part) {
      earlierIndex += sizeOf(part);
      index += sizeOf(part);
    }

    private static int sizeOf(Object part) {
      return part instanceof Tree tree ? tree.size : 1;
    }

    private static List<Object> split(List<Object> parts, int sizeMax) {
      List<Object> smaller = new ArrayList<>();
      parts.forEach(part -> split(part, sizeMax, smaller));
      return smaller;
    }

    private static void split(Object part, int sizeMax, List<Object> smaller) {
      if (part instanceof Tree tree && tree.size > sizeMax) {
        split(tree.left, sizeMax, smaller);
        smaller.add(tree.item);
        split(tree.right, sizeMax, smaller);
      } else if (part != Tree.EMPTY) {
        smaller.add(part);
      }
    }
  }

  @Override
  public Iterator<T> iterator() {
    List<T> all = new ArrayList<>(size());
    forEach(all::add);
    return Collections.unmodifiableList(all).iterator();
  }

  @Override
  public void forEach(Consumer<? super T> action) {
    forEach(root, action);
  }

  private void forEach(Tree tree, Consumer<? super T> action) {
    for (Tree at = tree; at.size > 0; at = at.right) {
      forEach(at.left, action);
      action.accept(itemOf(at));
    }
  }
}
