package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The visible nodes of a tree. Immutable, and a changed copy takes O(log n) time. A null id stands
 * for the top level.
 */
public final class TreeItems {
  static final TreeItems EMPTY = of(List.of());

  private final PersistentList<TreeItem> byId;

  /** The items by their parents, and then in the order of the siblings. */
  private final PersistentList<TreeItem> byPosition;

  private TreeItems(PersistentList<TreeItem> byId, PersistentList<TreeItem> byPosition) {
    this.byId = byId;
    this.byPosition = byPosition;
  }

  static TreeItems of(List<TreeItem> items) {
    return new TreeItems(
        PersistentList.from(items.stream().sorted(Comparator.comparing(item -> item.id)).toList()),
        PersistentList.from(items.stream().sorted(TreeItems::comparePositions).toList()));
  }

  private static int compareParents(@Nullable String left, @Nullable String right) {
    return left == null || right == null
        ? Boolean.compare(left != null, right != null)
        : left.compareTo(right);
  }

  private static int comparePositions(TreeItem left, TreeItem right) {
    int order = compareParents(left.parent, right.parent);
    order = order != 0 ? order : Backports.compareUnsigned(left.key, right.key);
    return order != 0 ? order : ValueOrder.INSTANCE.compare(Value.of(left.id), Value.of(right.id));
  }

  public Optional<TreeItem> find(@Nullable String id) {
    int index = id == null ? -1 : byId.search(item -> item.id.compareTo(id));
    return index < 0 ? Optional.empty() : Optional.of(byId.get(index));
  }

  /** Returns a view of the children of a node, in order. */
  public List<TreeItem> childrenOf(@Nullable String id) {
    int end = -1 - byPosition.search(item -> compareParents(item.parent, id) <= 0 ? -1 : 1);
    return byPosition.subList(firstChildOf(id), end);
  }

  private int firstChildOf(@Nullable String id) {
    return -1 - byPosition.search(item -> compareParents(item.parent, id) < 0 ? -1 : 1);
  }

  public int indexAmongSiblings(TreeItem item) {
    return byPosition.search(other -> comparePositions(other, item)) - firstChildOf(item.parent);
  }

  /**
   * Returns a copy in which the item with an id is added, replaced or, for null, removed. Its
   * children are unchanged.
   */
  public TreeItems with(String id, @Nullable TreeItem item) {
    PersistentList<TreeItem> placed =
        find(id)
            .filter(old -> item == null || comparePositions(old, item) != 0)
            .map(old -> byPosition.withSorted(other -> comparePositions(other, old), null))
            .orElse(byPosition);
    return new TreeItems(
        byId.withSorted(other -> other.id.compareTo(id), item),
        item == null ? placed : placed.withSorted(other -> comparePositions(other, item), item));
  }

  /** Visits all items in pre-order. */
  public void forEach(Consumer<TreeItem> visitor) {
    new Traversal().visitBelow(null, visitor);
  }

  /**
   * Returns the JSON view. The function creates the view of one node from the views of its
   * children.
   */
  public Value value(BiFunction<TreeItem, List<Value>, Value> viewOf) {
    return Value.of(new Traversal().viewsBelow(null, 0, viewOf));
  }

  /** Finds children without a search, for visits of the whole tree. */
  private final class Traversal {
    private final Map<@Nullable String, List<TreeItem>> children = new HashMap<>();

    Traversal() {
      byPosition.forEach(
          item -> children.computeIfAbsent(item.parent, _ -> new ArrayList<>()).add(item));
    }

    /** The traversal is iterative, because a tree may be too deep for the call stack. */
    void visitBelow(@Nullable String id, Consumer<TreeItem> visitor) {
      Deque<Iterator<TreeItem>> stack = new ArrayDeque<>();
      stack.push(children.getOrDefault(id, List.of()).iterator());
      while (!stack.isEmpty()) {
        if (stack.element().hasNext()) {
          TreeItem item = stack.element().next();
          visitor.accept(item);
          stack.push(children.getOrDefault(item.id, List.of()).iterator());
        } else {
          stack.pop();
        }
      }
    }

    List<Value> viewsBelow(
        @Nullable String id, int level, BiFunction<TreeItem, List<Value>, Value> viewOf) {
      List<Value> views = new ArrayList<>();
      if (level == TreeItem.LEVELS_MAX) {
        visitBelow(id, item -> views.add(viewOf.apply(item, List.of())));
      } else {
        for (TreeItem item : children.getOrDefault(id, List.of())) {
          views.add(viewOf.apply(item, viewsBelow(item.id, level + 1, viewOf)));
        }
      }
      return views;
    }
  }

  /**
   * Returns the ids of the items that another snapshot does not share, and the ids of their
   * ancestors.
   */
  public Set<String> changedSubtrees(TreeItems other) {
    PersistentList.CommonEnds common = byId.commonEnds(other.byId);
    Set<TreeItem> shared = new HashSet<>(common.middleOf(other.byId));
    Set<String> ids = new HashSet<>();
    for (TreeItem item : common.middleOf(byId)) {
      TreeItem at = shared.contains(item) ? null : item;
      while (at != null && ids.add(at.id)) {
        at = find(at.parent).orElse(null);
      }
    }
    return ids;
  }
}
