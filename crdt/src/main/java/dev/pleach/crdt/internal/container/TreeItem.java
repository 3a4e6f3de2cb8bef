package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.dag.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of one tree node, without its children. Snapshots of a document share an
 * item while it is unchanged.
 */
public final class TreeItem implements PersistentList.Item {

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

  public final String id;

  /** The id of the parent, or null at the top level. */
  public final @Nullable String parent;

  public final byte[] key;

  /** True if the node was deleted and is visible only because it has live descendants. */
  public final boolean isRetained;

  public final Node.OfMap fields;

  /** The last JSON view, which is reused while the children are the same. */
  private @Nullable View view;

  private record View(List<Value> children, Value value) {}

  public TreeItem(
      String id, @Nullable String parent, byte[] key, boolean isRetained, Node.OfMap fields) {
    this.id = id;
    this.parent = parent;
    this.key = key;
    this.isRetained = isRetained;
    this.fields = fields;
  }

  /** Returns the JSON view of the node. */
  @SuppressWarnings("ReferenceEquality")
  Value value(List<Value> children) {
    View last = view;
    if (last != null && last.children.size() == children.size()) {
      int same = 0;
      while (same < children.size() && last.children.get(same) == children.get(same)) {
        same++;
      }
      if (same == children.size()) {
        return last.value;
      }
    }
    Value value = value(fields.value(), children);
    view = new View(children, value);
    return value;
  }

  /** Returns the JSON view that the node would have with other fields. */
  public Value value(Value fieldValues, List<Value> children) {
    Map<String, Value> entries = new HashMap<>(((Value.MapValue) fieldValues).entries());
    entries.put(ID, Value.of(id));
    entries.put(CHILDREN, Value.of(children));
    return Value.of(entries);
  }

  /** Returns the id of the parent as ops encode it, or the null value at the top level. */
  public Value parentValue() {
    return parent == null ? Value.NULL : Value.of(parent);
  }
}
