package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.crdt.internal.container.TreeItems;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** An editor's working copy of a tree. */
final class TreeDraft extends Draft {

  /**
   * The location of the field map of a tree node. A node can contain no other type of container.
   */
  static final class Fields extends Location {
    private Fields(ContainerRef tree, String id, Node fieldsSnapshot, LongFunction<OpRef> opRefs) {
      super(type -> ref(tree, id, type), List.of(fieldsSnapshot), opRefs);
    }

    private static ContainerRef ref(ContainerRef tree, String id, ContainerType type) {
      if (type != ContainerType.MAP) {
        throw new IllegalArgumentException("a node is a map of fields, not a " + type);
      }
      return tree.child(id, type);
    }
  }

  private final LongFunction<OpRef> opRefs;

  /** The field drafts of the nodes, which are created when the edit touches a node. */
  private final Map<String, Fields> fields = new HashMap<>();

  TreeItems items;

  TreeDraft(ContainerRef ref, Node.OfTree tree, LongFunction<OpRef> opRefs) {
    super(ContainerType.TREE, ref);
    this.opRefs = opRefs;
    items = tree.items();
  }

  /** Returns the fields of a node, or an empty optional if the node does not exist. */
  Optional<Location> fields(String id) {
    return items
        .find(id)
        .map(
            item -> fields.computeIfAbsent(id, name -> new Fields(ref, name, item.fields, opRefs)));
  }

  /** Returns a node and its ancestors, or an empty list for the top level. */
  List<TreeItem> pathToTop(@Nullable String id) {
    List<TreeItem> path = new ArrayList<>();
    for (Optional<TreeItem> at = items.find(id); at.isPresent(); at = items.find(at.get().parent)) {
      path.add(at.get());
    }
    return path;
  }

  /** Returns a node and its descendants, level by level. */
  List<List<TreeItem>> levelsFrom(TreeItem item) {
    List<List<TreeItem>> levels = new ArrayList<>();
    List<TreeItem> level = List.of(item);
    while (!level.isEmpty()) {
      levels.add(level);
      level = level.stream().flatMap(one -> items.childrenOf(one.id).stream()).toList();
    }
    return levels;
  }

  void place(TreeItem item, @Nullable String parent, byte[] key) {
    items = items.with(item.id, new TreeItem(item.id, parent, key, false, item.fields));
  }

  void remove(String id) {
    items = items.with(id, null);
    fields.remove(id);
  }

  @Override
  void clear() {
    items = ((Node.OfTree) Node.empty(type)).items();
    fields.clear();
  }

  @Override
  Value read() {
    return items.value(
        (item, children) ->
            item.value(
                Optional.ofNullable(fields.get(item.id))
                    .flatMap(Location::read)
                    .orElseGet(item.fields::value),
                children));
  }
}
