package dev.pleach.crdt.internal.container;

import org.jspecify.annotations.Nullable;

/** The mutable merge state of one tree node. */
final class TreeNode {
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

  TreeNode(String id, MapContainer fields, Antichain<Boolean> touches) {
    this.id = id;
    this.fields = fields;
    this.touches = touches;
  }

  TreeItem toItem(TreeNode top) {
    return new TreeItem(
        id,
        placement == null || placement.parent == top ? null : placement.parent.id,
        placement == null ? new byte[0] : placement.key,
        touches.isEmpty(),
        (Node.OfMap) fields.node());
  }
}
