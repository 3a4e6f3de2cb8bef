package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.ThreeWayMerge.Location;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Slot;
import dev.pleach.crdt.internal.graph.Causality;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reverts a step at the root of its document, where the step may have inserted or deleted the
 * document.
 */
record DocumentInverse(
    Inverse inverse, StepOps ops, DocumentSnapshot before, DocumentSnapshot after) {

  void write() {
    boolean exists = current().exists();
    if (before.rootType() != ContainerType.MAP) {
      inverse.revert(root(after));
    } else if (!before.exists()) {
      if (exists && after.exists() && !Inverse.isOverwritten(root(after))) {
        revertInsert();
      }
      return;
    } else if (!after.exists() && ops.replacedAt >= 0) {
      revertDelete();
      return;
    } else if ((exists || !after.exists()) && !Inverse.isOverwritten(root(after))) {
      if (exists) {
        inverse.editor.passive();
      }
      inverse.revertParts(root(after), ContainerType.MAP);
    }
    writeNotesIf(false);
  }

  private void writeNotesIf(boolean changesExistence) {
    if (changesExistence || inverse.out.count() > 0) {
      inverse.writeNotes();
    }
  }

  private DocumentSnapshot current() {
    return inverse.editor.state().snapshot();
  }

  private EditedValue root(DocumentSnapshot result) {
    Target root = inverse.out.root();
    return new EditedValue(
        ops,
        ops.replacedAt,
        nodesOf(before),
        nodesOf(result),
        new Location(_ -> root, nodesOf(current()), false),
        Slot.of(inverse.editor.state().visibleContainer(Path.ROOT).orElseThrow()),
        Replacements.ofRoot(inverse.others),
        () -> root.emitPlain(OpKind.CLEAR));
  }

  private static List<Node> nodesOf(DocumentSnapshot snapshot) {
    return snapshot.exists() ? List.of(snapshot.root()) : List.of();
  }

  /**
   * Other authors may keep the document, so the increments and pushes of an upsert are reverted
   * individually.
   */
  private void revertInsert() {
    EditedValue root = root(after);
    boolean deletes =
        (root.isUnchanged() || inverse.others.preservesOnlyDefaults())
            && current().conflicts().equals(after.conflicts())
            && current().conflicts(Path.of("_id")).size()
                <= Math.max(1, after.conflicts(Path.of("_id")).size());
    inverse.editor.passive();
    revertAdditions(root, ListInverse::revertPushes);
    writeNotesIf(deletes);
    if (deletes) {
      inverse.editor.block().emit(Path.ROOT, Op.plain(OpKind.CLEAR, ContainerRef.ROOT));
    }
  }

  private void revertDelete() {
    boolean isPlain =
        inverse.others.step.size() == 1
            && onlyCancels(ops)
            && !inverse.others.endsWithEmptiedDocument();
    boolean wasAbsent = !current().exists();
    if (wasAbsent && isPlain && inverse.others.isDeletedAgain()) {
      return;
    }
    boolean overrides =
        isPlain
            && (wasAbsent || isOverriddenByOthers())
            && inverse.editor.overrideDelete(inverse.others.step.get(0), before);
    if (wasAbsent && !overrides) {
      inverse.copier.forDeletedDocument().fill(inverse.out.root(), before.root());
    } else if (isPlain) {
      inverse.editor.passive();
      revertAdditions(root(before), ListInverse::revertDeletions);
    }
    writeNotesIf(wasAbsent || overrides);
  }

  /** Returns true if a concurrent edit has overridden the delete, and no later delete follows. */
  private boolean isOverriddenByOthers() {
    long delete = Causality.op(inverse.others.step.get(0), 0);
    Causality causality = inverse.editor.state().causality();
    return causality.takesEffect(delete)
        && !causality.clearTakesEffect(delete)
        && !inverse.others.isDeletedAgain();
  }

  /** Returns true if a delete has no other ops than those that {@link #revertInsert} writes. */
  private static boolean onlyCancels(StepOps ops) {
    int previous = -1;
    for (StepOps.Run run : ops.runs) {
      int kind = run.op().kind();
      if (!(kind == OpKind.CANCEL
          || kind == OpKind.UNDO_INSERT
          || (kind == OpKind.MAKE && previous == OpKind.ADD)
          || (kind == OpKind.ADD && previous == OpKind.CANCEL)
          || (kind == OpKind.CLEAR && run.op().container().parent().isEmpty())
          || (run.type() == ContainerType.LIST.number()
              && (kind == OpKind.DELETE || kind == OpKind.DELETE_BACKWARD)))) {
        return false;
      }
      previous = kind;
    }
    return ops.elements.isEmpty()
        && ops.treeNodes.isEmpty()
        && ops.keys.values().stream().allMatch(DocumentInverse::onlyCancels);
  }

  private void revertAdditions(EditedValue value, Consumer<ListInverse> revertList) {
    new NumberInverse(inverse, value).cancelIncrements();
    if (!Inverse.isOverwritten(value)) {
      if (value.ops().touches(ContainerType.LIST)
          && value.container(ContainerType.LIST).isPresent()) {
        revertList.accept(new ListInverse(inverse, value));
      }
      value.ops().keys.keySet().forEach(key -> revertAdditions(value.key(key), revertList));
    }
  }
}
