package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.DocumentDeletes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Undoes and redoes the edits of one {@link LocalDocument} instance, and preserves the changes that
 * have arrived from other replicas ({@linkplain Reversible#undo rules}). An undo is a new edit,
 * which peers receive like any other edit. The steps are not saved. Not thread-safe.
 */
public final class UndoHistory {
  private final LocalDocument document;

  /**
   * A step has several parts, oldest first, if updates were applied between its edits, or if an
   * edit deletes the document.
   */
  private final Deque<List<Reversible>> undoSteps = new ArrayDeque<>();

  private final Deque<List<Reversible>> redoSteps = new ArrayDeque<>();
  private final Reversible.Copies copies = new Reversible.Copies();
  private final List<Reversible> openStep = new ArrayList<>();
  private Reversible.@Nullable Start openPart;
  private boolean existedBeforePart;
  private boolean isGrouping;
  private boolean hasOpenEdits;
  private int stepsMax;

  UndoHistory(LocalDocument document) {
    this.document = document;
  }

  void setLimit(int steps) {
    stepsMax = steps;
    trim();
  }

  private void trim() {
    while (undoSteps.size() > stepsMax) {
      undoSteps.removeLast();
    }
  }

  /**
   * Joins the following edits into one step, until the next call of this method, {@link #endStep},
   * {@link #undo} or {@link #redo}.
   */
  public void beginStep() {
    endStep();
    isGrouping = true;
  }

  /** Ends the step of {@link #beginStep}. Each following edit is a step of its own. */
  public void endStep() {
    document.requireNotEditing();
    endPart();
    if (!openStep.isEmpty()) {
      undoSteps.push(List.copyOf(openStep));
    }
    openStep.clear();
    trim();
    isGrouping = false;
    hasOpenEdits = false;
  }

  /** Returns true if a step can be undone. Other replicas may already have replaced its changes. */
  public boolean canUndo() {
    return hasOpenEdits || !undoSteps.isEmpty();
  }

  /** Returns true if a step was undone, and no edit has followed. */
  public boolean canRedo() {
    return !redoSteps.isEmpty();
  }

  /** Undoes the newest step that still has an effect. Returns false if there is no such step. */
  public boolean undo() {
    return revertNewest(undoSteps, redoSteps);
  }

  /**
   * Redoes the step that was undone last and can still have an effect. Returns false if there is no
   * such step.
   */
  public boolean redo() {
    return revertNewest(redoSteps, undoSteps);
  }

  private boolean revertNewest(Deque<List<Reversible>> from, Deque<List<Reversible>> to) {
    endStep();
    return document.notifying(
        () -> {
          while (!from.isEmpty()) {
            List<Reversible> inverse = revert(from.element());
            from.pop();
            if (!inverse.isEmpty()) {
              to.push(inverse);
              return true;
            }
          }
          return false;
        });
  }

  private List<Reversible> revert(List<Reversible> step) {
    List<Reversible> inverse = new ArrayList<>();
    for (int i = step.size() - 1; i >= 0; i--) {
      Reversible part = step.get(i);
      Reversible.Start[] start = new Reversible.Start[1];
      document.write(Optional.empty(), editor -> start[0] = part.undo(editor, copies));
      start[0].end(document.newEditor()).ifPresent(inverse::add);
    }
    return inverse;
  }

  /** Makes an edit, and adds the edit to a step. */
  boolean record(Optional<String> message, Consumer<DocumentEditor> change) {
    boolean hasWritten = false;
    boolean[] deletes = {false};
    try {
      hasWritten =
          document.write(
              message,
              editor -> {
                if (openPart == null) {
                  startPart(editor);
                }
                change.accept(editor);
                // A delete is undone without a copy only as a part of its own.
                deletes[0] =
                    existedBeforePart
                        && isGrouping
                        && DocumentDeletes.isDelete(editor.block().ops());
                if (deletes[0]) {
                  endPart();
                  startPart(editor);
                }
              });
    } finally {
      if (hasWritten) {
        redoSteps.clear();
        hasOpenEdits = true;
      }
      if (!hasWritten || deletes[0]) {
        endPart();
      }
      if (!isGrouping) {
        endStep();
      }
    }
    return hasWritten;
  }

  private void startPart(DocumentEditor editor) {
    openPart = Reversible.start(editor);
    existedBeforePart = editor.state().snapshot().exists();
  }

  /** Must be called before the document merges the blocks of another replica. */
  void endPart() {
    if (openPart != null) {
      openPart.end(document.newEditor()).ifPresent(openStep::add);
      openPart = null;
    }
  }
}
