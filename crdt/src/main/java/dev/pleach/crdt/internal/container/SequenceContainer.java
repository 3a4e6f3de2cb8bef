package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.sequence.SequenceLog;

/**
 * The base class for lists and texts, which stores the log of runs and the ops that keep the
 * container visible.
 */
abstract class SequenceContainer extends Container {
  final SequenceLog log;
  final Antichain<Boolean> touches;

  SequenceContainer(ContainerType type, Causality causality) {
    super(type, causality);
    log = new SequenceLog(causality);
    touches = new Antichain<>();
  }

  SequenceContainer(SequenceContainer original, Causality causality) {
    super(original, causality);
    log = original.log.copy(causality);
    touches = original.touches.copy();
  }

  @Override
  final void applyOwn(long first, Op run) {
    if (applyRun(first, run)) {
      touches.add(first, true, causality);
    }
  }

  @Override
  final void skip(long first, Op run) {
    applyRun(first, run);
  }

  private boolean applyRun(long first, Op run) {
    boolean deletes = run.kind() == OpKind.DELETE || run.kind() == OpKind.DELETE_BACKWARD;
    if (deletes) {
      delete(first, run.kind(), run.position(), run.length());
    }
    return deletes || applyContent(first, run);
  }

  /**
   * Applies a delete run. A backward run deletes at position, position - 1, and so on. Ops beyond
   * either end of the sequence have no effect.
   */
  final void delete(long first, int kind, int position, int length) {
    if (kind == OpKind.DELETE) {
      appendRun(SequenceLog.Kind.DELETE, first, position, length, "");
    } else {
      int start = Math.max(0, position - length + 1);
      appendRun(SequenceLog.Kind.DELETE, first, start, position - start + 1, "");
    }
  }

  @Override
  final void clearOwn(long op) {
    touches.removePast(op, causality);
    onCleared(op);
    recordIneffectiveClear(op);
  }

  @Override
  final void recordIneffectiveClear(long op) {
    if (log.size() > 0) {
      appendRun(SequenceLog.Kind.CLEAR, op, 0, 0, "");
    }
  }

  /**
   * Returns true only if the log is empty, because an op with an index into an old version may
   * still arrive.
   */
  @Override
  final boolean isDiscardable() {
    return !isVisible() && log.size() == 0;
  }

  @Override
  final long greatestOwn() {
    int greatest = touches.greatest(causality);
    return maxOp(greatest < 0 ? -1 : touches.op(greatest), greatestBelow());
  }

  /**
   * Applies an insertion or another type-specific op, and returns false if the kind is unknown. A
   * skipped op is applied only so that later indexes can be resolved.
   */
  abstract boolean applyContent(long first, Op run);

  /**
   * Appends a run to the log and applies it. {@code text} is the inserted string if the run inserts
   * into a text.
   */
  abstract void appendRun(SequenceLog.Kind kind, long first, int position, int length, String text);

  /**
   * Returns the live op inside the elements that has the greatest order key, or -1 if there is
   * none.
   */
  abstract long greatestBelow();

  /** Called for each clear that takes effect. */
  abstract void onCleared(long op);
}
