package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Backports;
import dev.pleach.dag.Value;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The mutable merge state of one tree node. */
final class TreeNode {
  private static final byte[] NO_KEY = {};

  /** Orders siblings by key, and by id if the keys are equal. */
  private static final Comparator<TreeNode> ORDER =
      (left, right) -> {
        int order = Backports.compareUnsigned(left.key, right.key);
        return order != 0
            ? order
            : ValueOrder.INSTANCE.compare(Value.of(left.id), Value.of(right.id));
      };

  final String id;
  final MapContainer fields;

  /**
   * The latest ops on the node and its fields that no removal of the node dominates. The node is
   * live while this set is not empty.
   */
  final Antichain<Boolean> touches;

  /**
   * The current placement according to {@link PlacementLog}, or null for the root and for a node
   * that was never placed.
   */
  PlacementLog.@Nullable Placement placement;

  /**
   * The cached snapshot, or null if it must be rebuilt, in which case the snapshots of all
   * ancestors are null too.
   */
  @Nullable TreeItem item;

  /** The placement under which the node is currently attached to its parent. */
  private PlacementLog.@Nullable Placement attachedPlacement;

  private @Nullable TreeNode parent;
  private byte[] key = NO_KEY;
  private final SortedSet<TreeNode> children = new TreeSet<>(ORDER);

  TreeNode(String id, MapContainer fields, Antichain<Boolean> touches) {
    this.id = id;
    this.fields = fields;
    this.touches = touches;
  }

  /** Copies all state except the references to other nodes. */
  TreeNode(TreeNode original, MapContainer fields) {
    this(original.id, fields, original.touches.copy());
    item = original.item;
    key = original.key;
  }

  /** Copies the references to other nodes. */
  void link(
      TreeNode original,
      Map<TreeNode, TreeNode> nodes,
      Map<PlacementLog.Placement, PlacementLog.Placement> placements) {
    placement = placements.get(original.placement);
    attachedPlacement = placements.get(original.attachedPlacement);
    parent = nodes.get(original.parent);
    for (TreeNode child : original.children) {
      children.add(Objects.requireNonNull(nodes.get(child)));
    }
  }

  SortedSet<TreeNode> children() {
    return children;
  }

  /** Invalidates the snapshots of this node and its ancestors. */
  void invalidate() {
    for (TreeNode at = this; at != null && at.item != null; at = at.parent) {
      at.item = null;
    }
  }

  void detach() {
    if (parent != null) {
      parent.invalidate();
      parent.children.remove(this);
    }
  }

  /**
   * Attaches the node to the parent of its current placement, without invalidating the ancestors.
   */
  void attach(TreeNode top) {
    attachedPlacement = placement;
    parent = placement == null ? top : placement.parent;
    key = placement == null ? NO_KEY : placement.key;
    parent.children.add(this);
  }

  void invalidateParent() {
    if (parent != null) {
      parent.invalidate();
    }
  }

  /** Returns true if the node is attached according to its current placement. */
  boolean isAttachmentCurrent() {
    return attachedPlacement == placement;
  }

  byte[] key() {
    return key;
  }
}
