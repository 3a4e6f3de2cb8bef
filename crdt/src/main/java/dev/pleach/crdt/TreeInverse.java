package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.ThreeWayMerge.Location;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Slot;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.crdt.internal.container.TreeItems;
import dev.pleach.dag.Value;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reverts what a step has done to the nodes of one tree. */
final class TreeInverse {
  private final Inverse inverse;
  private final EditedValue value;
  private final Target tree;
  private final TreeItems before;
  private final TreeItems after;
  private final TreeItems now;
  private final Set<String> restored = new HashSet<>();

  TreeInverse(Inverse inverse, EditedValue value) {
    this.inverse = inverse;
    this.value = value;
    tree = value.now().target(ContainerType.TREE);
    before = ((Node.OfTree) value.contentBefore(ContainerType.TREE)).items();
    after = ((Node.OfTree) value.contentAfter(ContainerType.TREE)).items();
    now = ((Node.OfTree) value.contentNow(ContainerType.TREE)).items();
  }

  /** Visits parents first, so that no placement forms a cycle. */
  void revert() {
    Set<String> ids = new LinkedHashSet<>(value.ops().treeNodes.keySet());
    if (value.isReplaced()) {
      before.forEach(item -> ids.add(item.id));
    }
    boolean restores = !inverse.isSuperseded(value, ContainerType.TREE);
    for (String id : ids.stream().sorted(Comparator.comparingInt(this::formerDepth)).toList()) {
      TreeItem old = before.find(id).orElse(null);
      TreeItem result = after.find(id).orElse(null);
      TreeItem current = now.find(id).orElse(null);
      if (result != null && current != null) {
        revertNode(old, result, current);
      } else if (restores
          && old != null
          && result == null
          && (current == null || current.isRetained)
          && hasParent(old)) {
        restore(old);
      }
    }
  }

  private int formerDepth(String id) {
    int depth = 0;
    for (Optional<TreeItem> at = before.find(id);
        at.isPresent();
        at = before.find(at.get().parent)) {
      depth++;
    }
    return depth;
  }

  private boolean hasParent(TreeItem item) {
    return item.parent == null
        || restored.contains(item.parent)
        || now.find(item.parent).isPresent();
  }

  private void revertNode(@Nullable TreeItem old, TreeItem result, TreeItem current) {
    if (old == null) {
      if (Objects.equals(result.parent, current.parent)
          && ThreeWayMerge.isSame(result.fields, current.fields)) {
        tree.emitValue(OpKind.REMOVE, Value.of(result.id));
      }
      return;
    }
    if (((!hasSamePlace(old, result) && hasSamePlace(result, current))
            || (result.isRetained && current.isRetained && !old.isRetained))
        && hasParent(old)) {
      SnapshotWriter.writePlacement(tree, old.id, old.parentValue(), old.key);
    }
    StepOps ops = value.ops().treeNodes.getOrDefault(old.id, StepOps.NONE);
    Target fields = tree.child(old.id, ContainerType.MAP);
    inverse.revertMap(
        new EditedValue(
            ops,
            ops.replacedAt,
            List.of(old.fields),
            List.of(result.fields),
            new Location(_ -> fields, List.of(current.fields), false),
            fieldsOf(old.id),
            value.replacements().child(old.id),
            () -> fields.emitPlain(OpKind.CLEAR)));
  }

  private static boolean hasSamePlace(TreeItem one, TreeItem other) {
    return Objects.equals(one.parent, other.parent) && Arrays.equals(one.key, other.key);
  }

  private Slot fieldsOf(String id) {
    return value
        .container(ContainerType.TREE)
        .flatMap(nodes -> nodes.existingSlot(id))
        .orElseGet(Slot::new);
  }

  /** A removed node retains its fields, so a copy is needed only if they were changed or purged. */
  private void restore(TreeItem old) {
    StepOps ops = value.ops().treeNodes.getOrDefault(old.id, StepOps.NONE);
    boolean isIntact =
        !ops.touches(ContainerType.MAP)
            && !value.replacements().child(old.id).mayHideWrite()
            && fieldsOf(old.id)
                .find(ContainerType.MAP.number())
                .filter(fields -> fields.node().canonical().equals(old.fields.canonical()))
                .isPresent();
    restored.add(old.id);
    SnapshotWriter.writePlacement(tree, old.id, old.parentValue(), old.key);
    if (!isIntact) {
      inverse.copier.writeFields(SnapshotWriter.clearFields(tree, old.id), old.fields);
    }
  }
}
