package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.dag.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a tree node and its subtree. Snapshots of a document share an item while
 * it is unchanged.
 */
public final class TreeItem {
  /**
   * The keys under which the JSON view of a node has its id and its children. These keys cannot be
   * used as field names.
   */
  public static final String ID = "_id";

  public static final String CHILDREN = "children";

  /**
   * The maximum number of levels in the JSON view. Merges may create deeper nodes, which are
   * flattened into their ancestor on the last level.
   */
  public static final int LEVELS_MAX = 24;

  /** The sentinel for a node that is not visible. */
  static final TreeItem NONE =
      new TreeItem("", new byte[0], true, (Node.OfMap) Node.empty(ContainerType.MAP), List.of());

  public final String id;
  public final byte[] key;

  /** True if the node was deleted and is visible only because it has live descendants. */
  public final boolean isRetained;

  public final Node.OfMap fields;
  final List<TreeItem> children;
  private final int height;

  /** The lazily computed JSON view. Threads that race to compute the view produce equal results. */
  private @Nullable Value value;

  /** The lazily computed JSON view without the children. */
  private @Nullable Value valueWithoutChildren;

  TreeItem(String id, byte[] key, boolean isRetained, Node.OfMap fields, List<TreeItem> children) {
    this.id = id;
    this.key = key;
    this.isRetained = isRetained;
    this.fields = fields;
    this.children = List.copyOf(children);
    this.height = 1 + children.stream().mapToInt(child -> child.height).max().orElse(0);
  }

  /** Returns the JSON view of the node at the given level, where the top level is 1. */
  Value value(int level) {
    if (level + height - 1 <= LEVELS_MAX) {
      Value cached = value;
      if (cached == null) {
        cached = value(children.stream().map(child -> child.value(level + 1)).toList());
        value = cached;
      }
      return cached;
    }
    if (level < LEVELS_MAX) {
      return value(children.stream().map(child -> child.value(level + 1)).toList());
    }
    List<Value> childValues = new ArrayList<>();
    forEach(children, (item, parent) -> childValues.add(item.valueWithoutChildren()));
    return value(childValues);
  }

  private Value valueWithoutChildren() {
    Value cached = valueWithoutChildren;
    if (cached == null) {
      cached = value(List.of());
      valueWithoutChildren = cached;
    }
    return cached;
  }

  private Value value(List<Value> childValues) {
    Map<String, Value> entries = new HashMap<>(((Value.MapValue) fields.value()).entries());
    entries.put(ID, Value.of(id));
    entries.put(CHILDREN, Value.of(childValues));
    return Value.of(entries);
  }

  /**
   * Visits the items and all their descendants in pre-order. The second argument of the visitor is
   * the parent item, or null at the top level. The traversal is iterative, because a tree may be
   * too deep for the call stack.
   */
  public static void forEach(List<TreeItem> top, BiConsumer<TreeItem, @Nullable TreeItem> visitor) {
    Deque<TreeItem> items = new ArrayDeque<>();
    Deque<List<TreeItem>> parents = new ArrayDeque<>();
    push(items, parents, top, List.of());
    while (!items.isEmpty()) {
      TreeItem item = items.pop();
      List<TreeItem> parent = parents.pop();
      visitor.accept(item, parent.isEmpty() ? null : parent.get(0));
      push(items, parents, item.children, List.of(item));
    }
  }

  private static void push(
      Deque<TreeItem> items,
      Deque<List<TreeItem>> parents,
      List<TreeItem> pushed,
      List<TreeItem> parent) {
    for (int i = pushed.size() - 1; i >= 0; i--) {
      items.push(pushed.get(i));
      parents.push(parent);
    }
  }
}
