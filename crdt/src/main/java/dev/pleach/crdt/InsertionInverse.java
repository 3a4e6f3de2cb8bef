package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.ListEntry;
import dev.pleach.crdt.internal.container.RedoneInsertions;
import dev.pleach.crdt.internal.graph.Causality;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Cancels the insertions, undos and redos that a step has written to one list
 * (docs/spec/data.md#undone-insertions).
 */
final class InsertionInverse {
  private final OtherEdits others;
  private final RedoneInsertions redone;
  private final ListWriter writer;

  /** The step's insertion or redo of each inserted element, by final fingerprint. */
  private final Map<Long, Long> insertions = new HashMap<>();

  /** The step's undo of each deleted element, by final fingerprint. */
  private final Map<Long, Long> undos = new HashMap<>();

  /** The step's undos and redos that are not cancelled yet. */
  private final Set<Long> pending = new TreeSet<>();

  InsertionInverse(OtherEdits others, StepOps ops, RedoneInsertions redone, ListWriter writer) {
    this.others = others;
    this.redone = redone;
    this.writer = writer;
    Causality causality = others.causality;
    for (StepOps.Run run : ops.runsOn(ContainerType.LIST)) {
      long first = run.first();
      int kind = run.op().kind();
      if (kind == OpKind.INSERT || kind == OpKind.INSERT_ONCE) {
        for (long op = first; op < first + run.op().opCount(); op++) {
          insertions.put(
              causality.finalFingerprint(op), redone.hasKind(op, OpKind.INSERT) ? op - 1 : op);
        }
      } else if (redone.hasKind(first, kind)
          && !others.isInStep(Causality.event(redone.originalOf(first)))) {
        pending.add(first);
        if (kind == OpKind.UNDO_INSERT) {
          causality
              .resolve(run.op().references().get(1), first)
              .ifPresent(element -> undos.put(causality.finalFingerprint(element), first));
        }
      }
    }
  }

  /** Returns the step's insertion or redo of an element, or -1. */
  long insertionOf(ListEntry inserted) {
    return insertions.getOrDefault(others.finalFingerprint(inserted), -1L);
  }

  /** Returns the step's undo that has deleted an element, or -1. */
  long undoOf(ListEntry deleted) {
    return undos.getOrDefault(others.finalFingerprint(deleted), -1L);
  }

  /** Returns the copies whose visibility depends on an insertion or redo. */
  List<Long> copiesOf(long insertion) {
    return redone.candidatesOf(redone.originalOf(insertion));
  }

  boolean isOriginal(long insertion) {
    return redone.originalOf(insertion) == insertion;
  }

  boolean haveSameOriginal(long op, long other) {
    return redone.originalOf(op) == redone.originalOf(other);
  }

  /** Excludes an op from {@link #cancelRemaining}. */
  void exclude(long op) {
    pending.remove(op);
  }

  boolean isInEffect(long op) {
    return redone.isInEffect(op);
  }

  /**
   * Deletes an element that stems from an insertion or redo of the step. An element that was
   * restored after a user's deletion is an original of its own.
   */
  void delete(long insertion, long element, int position) {
    long target = haveSameOriginal(insertion, element) ? insertion : redone.originalOf(element);
    if (isInEffect(target)) {
      exclude(target);
      writer.delete(position);
      writer.undoInsertion(target, element);
    }
  }

  /** Cancels the undos and redos for which there was no element to insert or delete. */
  void cancelRemaining() {
    pending.removeIf(op -> !isInEffect(op));
    for (long op : pending) {
      if (redone.hasKind(op, OpKind.UNDO_INSERT)) {
        writer.redoWithoutCopy(op);
      } else {
        writer.undoInsertion(op, op);
      }
    }
  }
}
