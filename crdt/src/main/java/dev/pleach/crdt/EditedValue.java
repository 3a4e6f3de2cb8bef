package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.ThreeWayMerge.Location;
import dev.pleach.crdt.internal.container.Container;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Slot;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.Optional;

/**
 * A map key, list element, tree node or root that a step has written to. Each list of nodes begins
 * with the visible node.
 *
 * @param replacedAt the step's last op that has replaced this value or a value around it, or -1
 * @param slot the current containers, including the invisible ones
 * @param remove removes the current value
 */
record EditedValue(
    StepOps ops,
    long replacedAt,
    List<Node> before,
    List<Node> after,
    Location now,
    Slot slot,
    Replacements replacements,
    Runnable remove) {

  EditedValue with(Replacements other) {
    return new EditedValue(ops, replacedAt, before, after, now, slot, other, remove);
  }

  boolean isReplaced() {
    return replacedAt >= 0;
  }

  long lastOp() {
    return Math.max(ops.last, replacedAt);
  }

  /**
   * Returns true if readers see what they saw directly after the step. Takes time for the whole
   * value.
   */
  boolean isUnchanged() {
    return areSame(after, now.nodes());
  }

  static boolean areSame(List<Node> one, List<Node> other) {
    return one.isEmpty() || other.isEmpty()
        ? one.size() == other.size()
        : ThreeWayMerge.isSame(one.get(0), other.get(0));
  }

  static Optional<Node> find(List<Node> nodes, ContainerType type) {
    for (Node node : nodes) {
      if (node.type() == type) {
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  /** Returns the node of a type before the step, or an empty node. */
  Node contentBefore(ContainerType type) {
    return find(before, type).orElseGet(() -> Node.empty(type));
  }

  Node contentAfter(ContainerType type) {
    return find(after, type).orElseGet(() -> Node.empty(type));
  }

  Node contentNow(ContainerType type) {
    return find(now.nodes(), type).orElseGet(() -> Node.empty(type));
  }

  Optional<Container> container(ContainerType type) {
    return slot.find(type.number());
  }

  /** Descends to a key of the map. */
  EditedValue key(String key) {
    StepOps child = ops.keys.getOrDefault(key, StepOps.NONE);
    Target map = now.target(ContainerType.MAP);
    return new EditedValue(
        child,
        Math.max(replacedAt, child.replacedAt),
        nodesAt(contentBefore(ContainerType.MAP), key),
        nodesAt(contentAfter(ContainerType.MAP), key),
        ThreeWayMerge.key(map, (Node.OfMap) contentNow(ContainerType.MAP), key),
        container(ContainerType.MAP)
            .flatMap(fields -> fields.existingSlot(key))
            .orElseGet(Slot::new),
        replacements.child(key),
        () -> map.emitValue(OpKind.REMOVE, Value.of(key)));
  }

  private static List<Node> nodesAt(Node map, String key) {
    Node.Slot slot = ((Node.OfMap) map).slots().get(key);
    return slot == null ? List.of() : slot.candidates();
  }
}
