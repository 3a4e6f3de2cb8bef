package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.dag.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the ops that add, move and remove the nodes of one tree. */
final class TreeEdit {
  private final BlockDraft block;
  private final Path path;
  private final TreeDraft tree;

  TreeEdit(BlockDraft block, Path path) {
    this.block = block;
    this.path = path;
    this.tree = (TreeDraft) block.getOrCreate(path, ContainerType.TREE);
  }

  /** Adds a node. */
  void add(String id, Value.MapValue fields, TreePlace place) {
    if (id.isEmpty() || tree.items.find(id).isPresent()) {
      throw block.fail(
          path,
          id.isEmpty() ? "a node id must not be empty" : "there is already a node '" + id + "'");
    }
    put(
        new TreeItem(id, null, new byte[0], false, (Node.OfMap) Node.empty(ContainerType.MAP)),
        place);
    // A deleted node retains its fields for authors who edit the node concurrently, so the fields
    // must be cleared.
    block.emit(path, Op.plain(OpKind.CLEAR, tree.ref.child(id, ContainerType.MAP)));
    Draft empty = tree.fields(id).orElseThrow().make(ContainerType.MAP);
    new ValueEdit(block).fill(path, empty, fields);
  }

  void move(String id, TreePlace place) {
    TreeItem moved = find(id);
    if (tree.pathToTop(place.node().orElse(null)).contains(moved)) {
      throw block.fail(
          path, "'" + id + "' cannot be moved next to or into itself or its descendants");
    }
    tree.items = tree.items.with(id, null);
    put(moved, place);
    restoreRetainedAncestors(moved.parent);
  }

  /** Deletes a node and its subtree. */
  void remove(String id) {
    TreeItem removed = find(id);
    for (List<TreeItem> level : tree.levelsFrom(removed)) {
      for (TreeItem item : level) {
        block.emit(path, Op.value(OpKind.REMOVE, tree.ref, Value.of(item.id)));
        tree.remove(item.id);
      }
    }
    restoreRetainedAncestors(removed.parent);
  }

  private TreeItem find(String id) {
    return tree.items.find(id).orElseThrow(() -> block.fail(path, "there is no node '" + id + "'"));
  }

  private void put(TreeItem item, TreePlace place) {
    TreeItem other = place.node().map(this::find).orElse(null);
    boolean isInto = place.side() == TreePlace.Side.INTO;
    String parent = other == null ? null : isInto ? other.id : other.parent;
    List<TreeItem> siblings = tree.items.childrenOf(parent);
    int index =
        other == null || isInto
            ? siblings.size()
            : tree.items.indexAmongSiblings(other) + (place.side() == TreePlace.Side.AFTER ? 1 : 0);
    requireDepthWithinLimit(item, parent);
    byte[] key =
        SiblingKey.between(
            index == 0 ? null : siblings.get(index - 1).key,
            index == siblings.size() ? null : siblings.get(index).key,
            item.id);
    Value parentId = parent == null ? Value.NULL : Value.of(parent);
    block.emit(
        path,
        Op.value(
            OpKind.PLACE, tree.ref, Value.of(List.of(Value.of(item.id), parentId, Value.of(key)))));
    tree.place(item, parent, key);
  }

  /**
   * Enforces the depth limit. A subtree that a merge has made too deep may still be moved, but not
   * to a deeper level.
   */
  private void requireDepthWithinLimit(TreeItem item, @Nullable String parent) {
    int level = tree.pathToTop(parent).size();
    int levels =
        level > tree.pathToTop(item.parent).size() ? level + tree.levelsFrom(item).size() : 0;
    if (levels > TreeItem.LEVELS_MAX) {
      throw block.fail(
          path, "a tree of " + levels + " levels, at most " + TreeItem.LEVELS_MAX + " are visible");
    }
  }

  /**
   * Restores the deleted ancestors that were visible only because of a departing node, so that they
   * stay visible.
   */
  private void restoreRetainedAncestors(@Nullable String formerParent) {
    for (TreeItem at : tree.pathToTop(formerParent)) {
      if (at.isRetained) {
        block.emit(path, Op.plain(OpKind.MAKE, tree.ref.child(at.id, ContainerType.MAP)));
        tree.place(at, at.parent, at.key);
      }
    }
  }
}
