package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;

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
    if (id.isEmpty() || tree.find(id).isPresent()) {
      throw block.fail(
          path,
          id.isEmpty() ? "a node id must not be empty" : "there is already a node '" + id + "'");
    }
    place.node().ifPresent(this::find); // check first, or the new node could be its own anchor
    TreeDraft.Branch added = tree.add(id);
    put(added, place);
    // A deleted node retains its fields for authors who edit the node concurrently, so the fields
    // must be cleared.
    block.emit(path, Op.plain(OpKind.CLEAR, tree.ref.child(id, ContainerType.MAP)));
    Draft empty = tree.fields(id).orElseThrow().make(ContainerType.MAP);
    new ValueEdit(block).fill(path, empty, fields);
  }

  void move(String id, TreePlace place) {
    TreeDraft.Branch moved = find(id);
    TreeDraft.Branch formerParent = moved.parent;
    requireNotBelow(moved, place);
    formerParent.children.remove(moved);
    put(moved, place);
    restoreRetainedAncestors(formerParent);
  }

  private void requireNotBelow(TreeDraft.Branch moved, TreePlace place) {
    if (place.node().isPresent()) {
      TreeDraft.Branch other = find(place.node().get());
      boolean isBelow = other.isInOrBelow(moved);
      if (isBelow) {
        throw block.fail(
            path, "'" + moved.id + "' cannot be moved next to or into itself or its descendants");
      }
    }
  }

  /** Deletes a node and its subtree. */
  void remove(String id) {
    TreeDraft.Branch removed = find(id);
    List<TreeDraft.Branch> all = new ArrayList<>(List.of(removed));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).children);
    }
    for (TreeDraft.Branch branch : all) {
      block.emit(path, Op.value(OpKind.REMOVE, tree.ref, Value.of(branch.id)));
    }
    TreeDraft.Branch formerParent = removed.parent;
    for (int i = all.size() - 1; i >= 0; i--) {
      tree.remove(all.get(i));
    }
    restoreRetainedAncestors(formerParent);
  }

  private TreeDraft.Branch find(String id) {
    return tree.find(id).orElseThrow(() -> block.fail(path, "there is no node '" + id + "'"));
  }

  private void put(TreeDraft.Branch branch, TreePlace place) {
    TreeDraft.Branch other = place.node().map(this::find).orElse(tree.top);
    boolean isInto = place.side() == TreePlace.Side.INTO;
    TreeDraft.Branch parent = isInto ? other : other.parent;
    List<TreeDraft.Branch> siblings = parent.children;
    int index =
        isInto
            ? siblings.size()
            : siblings.indexOf(other) + (place.side() == TreePlace.Side.AFTER ? 1 : 0);
    requireDepthWithinLimit(branch, parent);
    byte[] key =
        SiblingKey.between(
            index == 0 ? null : siblings.get(index - 1).key,
            index == siblings.size() ? null : siblings.get(index).key,
            branch.id);
    Value parentId = parent == tree.top ? Value.NULL : Value.of(parent.id);
    Value put = Value.of(List.of(Value.of(branch.id), parentId, Value.of(key)));
    block.emit(path, Op.value(OpKind.PLACE, tree.ref, put));
    branch.parent = parent;
    branch.key = key;
    branch.isRetained = false;
    siblings.add(index, branch);
  }

  /**
   * Enforces the depth limit. A subtree that a merge has made too deep may still be moved, but not
   * to a deeper level.
   */
  private void requireDepthWithinLimit(TreeDraft.Branch branch, TreeDraft.Branch parent) {
    int levels = parent.level() + branch.height();
    if (levels > TreeItem.LEVELS_MAX && parent.level() > branch.parent.level()) {
      throw block.fail(
          path, "a tree of " + levels + " levels, at most " + TreeItem.LEVELS_MAX + " are visible");
    }
  }

  /**
   * Restores the deleted ancestors that were visible only because of a departing node, so that they
   * stay visible.
   */
  private void restoreRetainedAncestors(TreeDraft.Branch formerParent) {
    for (TreeDraft.Branch at = formerParent; at != tree.top; at = at.parent) {
      if (at.isRetained) {
        block.emit(path, Op.plain(OpKind.MAKE, tree.ref.child(at.id, ContainerType.MAP)));
        at.isRetained = false;
      }
    }
  }
}
