package dev.pleach.test.model;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UndoResult;
import dev.pleach.simulator.SeededRandom;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Undoes, redoes and reverts calls. The scenario, not the result, determines which call is
 * affected.
 */
final class UndoActions {
  private UndoActions() {}

  static void undoOrRedo(Run run, SeededRandom random) {
    Peer drawn = run.drawPeer(random);
    Peer peer = random.chance(0.5) ? drawn : run.lastWriter;
    undoOrRedo(run, peer, random.chance(0.6) || peer.redoSteps.isEmpty());
  }

  static void undoOrRedo(Run run, Peer peer, boolean isUndo) {
    Deque<List<Edit>> from = isUndo ? peer.undoSteps : peer.redoSteps;
    if (from.isEmpty()
        || !run.sequential.canUndo(
            from.element(),
            later -> later.author.equals(peer.name()) && !run.model.reverts.contains(later))) {
      return;
    }
    UndoManager manager = peer.undo.orElseThrow();
    run.log(peer + (isUndo ? " undoes " : " redoes ") + from.element());
    List<Edit> edits;
    try {
      edits = undo(run, peer, from.element(), isUndo ? manager::undoStep : manager::redoStep);
    } catch (IllegalArgumentException e) {
      if (!isAboutPurge(
          run, e, from.element().stream().filter(edit -> edit.kind == Edit.Kind.DELETE))) {
        throw e;
      }
      run.logResult("refused");
      return;
    }
    from.pop();
    if (!edits.isEmpty()) {
      (isUndo ? peer.redoSteps : peer.undoSteps).push(edits);
    }
  }

  /** Reverts a call of any device. Several devices may revert the same call. */
  static void revert(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    Set<Edit> stored = run.ledger.editsOn(peer.device);
    List<List<Edit>> calls =
        run.model.revertible.stream()
            .filter(
                call -> stored.containsAll(call) && run.sequential.canUndo(call, later -> false))
            .filter(
                call ->
                    call.stream()
                        .allMatch(
                            edit ->
                                run.ledger
                                    .track(peer, edit.location())
                                    .equals(Optional.of(edit.document))))
            .toList();
    if (calls.isEmpty()) {
      return;
    }
    revert(run, peer, random.pick(calls));
  }

  static void revert(Run run, Peer peer, List<Edit> call) {
    run.log(peer + " reverts " + call);
    try {
      run.model.reverts.addAll(
          undo(
              run,
              peer,
              call,
              () ->
                  peer.database().revert(call.stream().map(edit -> edit.cid).toList()).outcome()));
    } catch (IllegalArgumentException e) {
      String message = String.valueOf(e.getMessage());
      boolean isWaiting =
          message.contains("waits for the rest")
              && call.stream().anyMatch(edit -> isWaiting(run, peer, edit));
      if (!isAboutPurge(run, e, call.stream()) && !isWaiting) {
        throw e;
      }
      run.logResult("refused");
    }
  }

  private static boolean isAboutPurge(
      Run run, IllegalArgumentException refusal, Stream<Edit> targets) {
    return String.valueOf(refusal.getMessage()).contains("were purged")
        && targets.anyMatch(edit -> run.recorder.targets().contains(edit.document.id()));
  }

  private static boolean isWaiting(Run run, Peer peer, Edit edit) {
    return DocumentView.read(run, peer, edit.location())
        .filter(view -> view.isWaiting() && !run.visibility.editsBeforeWait(view).contains(edit))
        .isPresent();
  }

  private static List<Edit> undo(
      Run run, Peer peer, List<Edit> targets, Supplier<UndoResult> call) {
    boolean isRequired =
        targets.stream()
            .allMatch(
                target ->
                    DocumentView.read(run, peer, target.location())
                        .filter(view -> mustRevert(run, view, target))
                        .isPresent());
    List<Optional<Attachment>> photos =
        targets.stream().map(target -> photoOf(peer, target)).toList();
    AtomicReference<UndoResult> result = new AtomicReference<>();
    List<Edit> edits =
        run.calls.commit(
            peer,
            targets.stream()
                .map(target -> Intent.undo(target, run.sequential.stateBefore(target)))
                .toList(),
            () -> result.set(call.get()));
    run.logResult(result.get().name());
    UndoResult expected =
        isRequired || !edits.isEmpty() ? UndoResult.REVERTED : UndoResult.NOTHING_TO_REVERT;
    if (result.get() != expected
        || edits.size() != (expected == UndoResult.REVERTED ? targets.size() : 0)) {

      run.fail(
          Invariant.REVERTED,
          Optional.empty(),
          peer
              + " reports "
              + result
              + " for "
              + targets
              + ", and has stored "
              + edits
              + "; expected "
              + expected);
    }
    targets.stream()
        .map(target -> photoOf(peer, target))
        .filter(photo -> !photos.contains(photo))
        .flatMap(Optional::stream)
        .forEach(run.model.attachmentExpiry::onRestored);
    return edits;
  }

  private static Optional<Attachment> photoOf(Peer peer, Edit edit) {
    return peer.read(edit.location()).flatMap(document -> document.attachment("photo"));
  }

  /**
   * An undo must have an effect if the target is the newest edit, or an update whose content is
   * still there.
   */
  private static boolean mustRevert(Run run, DocumentView view, Edit target) {
    Expectation expected = view.expected();
    if (!expected.edits.contains(target) || expected.revoked.contains(target)) {
      return false;
    }
    return expected.edits.size() == target.past.size() + 1
        || (target.kind == Edit.Kind.UPDATE
            && expected.isInEffect(target)
            && expected.undosOf(target).isEmpty()
            && target
                .write
                .filter(run.model.writesIn(view.shown().orElse(Document.EMPTY))::contains)
                .isPresent());
  }
}
