package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges a tree whose nodes are maps of fields with ids. {@link PlacementLog} determines the
 * position of each node. A node is live while some op on the node is not dominated by a removal of
 * the node. A node is visible while the node or one of its descendants is live. A removal therefore
 * removes only the nodes that no other author edited concurrently, and every remaining node keeps
 * all its fields.
 */
final class TreeContainer extends Container {
  private final Map<String, TreeNode> nodes = new HashMap<>();
  private final PlacementLog placements;
  private final TreeNode top;
  private int liveCount;

  /**
   * The last snapshot. The next field contains the ids of the nodes that may have changed since.
   */
  private TreeItems items = TreeItems.EMPTY;

  private final Set<String> changedIds = new LinkedHashSet<>();

  TreeContainer(Causality causality) {
    super(ContainerType.TREE, causality);
    placements = new PlacementLog(causality);
    top = newNode("");
  }

  private TreeContainer(TreeContainer original, Causality causality) {
    super(original, causality);
    Map<TreeNode, TreeNode> copies = new IdentityHashMap<>();
    top = copyOf(original.top, copies);
    original.nodes.forEach((id, node) -> nodes.put(id, copyOf(node, copies)));
    Map<PlacementLog.Placement, PlacementLog.Placement> placed = new IdentityHashMap<>();
    placements = new PlacementLog(original.placements, causality, copies, placed);
    copies.forEach((node, copy) -> copy.placement = placed.get(node.placement));
    items = original.items;
    changedIds.addAll(original.changedIds);
    liveCount = original.liveCount;
  }

  private TreeNode copyOf(TreeNode node, Map<TreeNode, TreeNode> copies) {
    TreeNode copy =
        new TreeNode(
            node.id, (MapContainer) node.fields.copy(causality, this), node.touches.copy());
    copies.put(node, copy);
    return copy;
  }

  @Override
  public Container copy(Causality newCausality) {
    return new TreeContainer(this, newCausality);
  }

  private TreeNode newNode(String id) {
    return new TreeNode(
        id, (MapContainer) Container.create(ContainerType.MAP, causality, this), new Antichain<>());
  }

  private TreeNode node(String id) {
    return nodes.computeIfAbsent(id, this::newNode);
  }

  private void touch(TreeNode node, long op) {
    liveCount += node.touches.isEmpty() ? 1 : 0;
    node.touches.add(op, true, causality);
    changedIds.add(node.id);
  }

  private void remove(TreeNode node, long op) {
    if (node.touches.removePast(op, causality)) {
      liveCount -= node.touches.isEmpty() ? 1 : 0;
      changedIds.add(node.id);
    }
  }

  @Override
  void applyOwn(long first, Op run) {
    if (run.kind() == OpKind.PLACE) {
      place(first, run.values().get(0));
    } else if (run.kind() == OpKind.REMOVE && run.values().get(0) instanceof Value.Text id) {
      TreeNode node = nodes.get(id.value());
      if (node != null) {
        remove(node, first);
      }
    }
  }

  /** Applies a place op whose value is the list [node id, parent id or null, sibling key]. */
  private void place(long op, Value value) {
    boolean isPlace =
        value instanceof Value.ListValue list
            && list.values().size() == 3
            && list.values().get(0).kind() == Value.Kind.TEXT
            && (list.values().get(1).kind() == Value.Kind.TEXT
                || list.values().get(1).equals(Value.NULL))
            && list.values().get(2).kind() == Value.Kind.BYTES;
    if (isPlace) {
      List<Value> parts = ((Value.ListValue) value).values();
      TreeNode node = node(((Value.Text) parts.get(0)).value());
      TreeNode parent = parts.get(1) instanceof Value.Text id ? node(id.value()) : top;
      byte[] key = ((Value.ByteString) parts.get(2)).bytes();
      placements.add(new PlacementLog.Placement(op, node, parent, key));
      touch(node, op);
    }
  }

  /**
   * Removes the nodes but retains their fields for authors who edit the nodes concurrently. An
   * editor that adds a node again clears its fields.
   */
  @Override
  void clearOwn(long op) {
    nodes.values().forEach(node -> remove(node, op));
  }

  @Override
  boolean hasContent() {
    return liveCount > 0;
  }

  @Override
  boolean isDiscardable() {
    return super.isDiscardable() && nodes.isEmpty();
  }

  @Override
  long greatestOwn() {
    long greatest = -1;
    for (TreeNode node : nodes.values()) {
      if (!node.touches.isEmpty()) {
        greatest = maxOp(greatest, node.touches.op(node.touches.greatest(causality)));
      }
    }
    return greatest;
  }

  @Override
  Optional<Container> child(ContainerRef ref, long op) {
    if (ref.type() == ContainerType.MAP.number()
        && ref.key().isPresent()
        && ref.key().get() instanceof Value.Text id) {
      TreeNode node = node(id.value());
      if (causality.takesEffect(op)) {
        touch(node, op);
      } else {
        changedIds.add(node.id); // a skipped op can supply the name of a purged key
      }
      invalidate(); // the node is live even if the op's lookup fails
      return Optional.of(node.fields);
    }
    return Optional.empty();
  }

  @Override
  public void collectLive(LiveContent live) {
    ((Node.OfTree) node()).items().forEach(item -> node(item.id).fields.collectLive(live));
  }

  @Override
  public Optional<Container> visibleChild(String step) {
    return ((Node.OfTree) node()).items().find(step).map(item -> node(item.id).fields);
  }

  @Override
  Node build() {
    placements.applyPending().forEach(node -> changedIds.add(node.id));
    while (!changedIds.isEmpty()) {
      String id = changedIds.iterator().next();
      changedIds.remove(id);
      updateItem(node(id));
    }
    return new Node.OfTree(items);
  }

  private void updateItem(TreeNode node) {
    TreeItem old = items.find(node.id).orElse(null);
    TreeItem item =
        node.touches.isEmpty() && items.childrenOf(node.id).isEmpty() ? null : node.toItem(top);
    items = items.with(node.id, item);
    if (old == null || item == null || !Objects.equals(old.parent, item.parent)) {
      markDeletedParent(old);
      markDeletedParent(item);
    }
  }

  /** The visibility of a deleted node depends on its children. */
  private void markDeletedParent(@Nullable TreeItem item) {
    if (item != null && item.parent != null && node(item.parent).touches.isEmpty()) {
      changedIds.add(item.parent);
    }
  }

  @Override
  public Optional<Slot> existingSlot(String key) {
    return Optional.ofNullable(nodes.get(key)).map(node -> Slot.of(node.fields));
  }

  @Override
  void transferOwn(StateCodec codec) {
    liveCount = codec.transfer(liveCount);
    codec.entries(
        nodes,
        "",
        codec::transfer,
        this::newNode,
        node -> {
          node.fields.transfer(codec);
          Antichain.transferOps(codec, node.touches);
          return node;
        });
    placements.transfer(codec, top, this::node);
    changedIds.addAll(nodes.keySet());
  }
}
