package dev.pleach.docdb.internal.revert;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Reversible;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.PeerTimeoutException;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.internal.access.CommitLimit;
import dev.pleach.docdb.internal.access.TransactionRunner;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.schema.SchemaValidation;
import dev.pleach.docdb.internal.store.CallPeers;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.EditHooks;
import dev.pleach.docdb.internal.undo.UndoRecording;
import dev.pleach.docdb.internal.undo.UndoStep;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Transaction;
import dev.pleach.replica.internal.PartialSync;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Commits the edits that revert a step. The commit does not queue behind other transactions,
 * because it does not wait for application code. Must not be used on the engine thread.
 *
 * @param inverse returns the function that writes the ops that revert a part
 */
public record StepReverter(
    Replica replica,
    EngineInvoker executor,
    Function<UndoStep.Part, Function<DocumentEditor, Reversible.Start>> inverse) {
  /** The outcome, with the changes that were written and their blocks. */
  public record Result(UndoResult outcome, List<UndoStep.Part> written, List<Cid> commits) {
    static final Result NOTHING = new Result(UndoResult.NOTHING_TO_REVERT, List.of(), List.of());
  }

  /** Aborts the undo of a transaction when one of its documents cannot be reverted. */
  private static final class PartialUndoException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Reverts parts atomically, in the given order. */
  public Result revert(List<UndoStep.Part> parts, boolean isAllOrNone) {
    if (parts.isEmpty()) {
      return Result.NOTHING;
    }
    parts.forEach(part -> part.scope().streams().onWrite());
    UndoRecording recording = new UndoRecording();
    List<PartialSync.Lease> leases = new ArrayList<>();
    try {
      parts.stream()
          .map(UndoStep.Part::scope)
          .distinct()
          .filter(CollectionScope::needsLeases)
          .forEach(scope -> lease(scope, parts, leases));
      List<Cid> commits = executor.runWrite(() -> commit(parts, isAllOrNone, recording));
      List<UndoStep.Part> written = recording.parts();
      return written.stream().allMatch(part -> part.change().isRedundantOverride())
          ? Result.NOTHING
          : new Result(
              areAllReverted(parts, written) ? UndoResult.REVERTED : UndoResult.PARTLY_REVERTED,
              written,
              commits);
    } catch (PartialUndoException _) {
      return Result.NOTHING;
    } finally {
      leases.forEach(PartialSync.Lease::release);
    }
  }

  private void lease(
      CollectionScope scope, List<UndoStep.Part> all, List<PartialSync.Lease> leases) {
    List<UndoStep.Part> parts = all.stream().filter(part -> part.scope().equals(scope)).toList();
    PartialSync.Lease lease =
        executor.awaitWrite(
            () ->
                scope.lease(
                    parts.stream().map(UndoStep.Part::originalName).toList(), CallPeers.NONE));
    leases.add(lease);
    List<DocumentId> missing =
        parts.stream()
            .map(part -> part.name().documentId())
            .filter(document -> lease.history(document) != PartialSync.History.AVAILABLE)
            .toList();
    if (missing.stream().anyMatch(lease::isUnknown)) {
      throw new PeerTimeoutException(scope.name());
    }
    if (!missing.isEmpty()) {
      throw new IllegalStateException(
          "nothing was reverted, because a document of '"
              + scope.name()
              + "' was evicted from this device; connect to a peer with the whole collection, and repeat the call");
    }
  }

  private List<Cid> commit(
      List<UndoStep.Part> parts, boolean isAllOrNone, UndoRecording recording) {
    CommitLimit.requireWithinLimit(parts.size(), 2); // Each document is in memory twice.
    for (int attempts = 0; attempts < TransactionRunner.ATTEMPTS_MAX; attempts++) {
      recording.clear();
      List<DocumentEdit> edits = edits(parts, isAllOrNone, recording);
      if (parts.size() == 1) { // A transaction would copy the document and double the work.
        return executor.await(() -> replica.internal().editMany(edits)).stream()
            .flatMap(List::stream)
            .toList();
      }
      Transaction transaction = replica.transaction();
      executor.await(() -> transaction.edit(edits));
      recording.clear();
      Optional<List<Cid>> commits = executor.await(() -> transaction.commit(() -> true));
      if (commits.isPresent()) {
        return commits.get();
      }
    }
    throw ApiBridge.newTransactionConflictException();
  }

  /** Returns the edits that undo a step. The last edit validates the result of the whole step. */
  private List<DocumentEdit> edits(
      List<UndoStep.Part> parts, boolean isAllOrNone, UndoRecording recording) {
    SchemaValidation validation = new SchemaValidation();
    List<DocumentEdit> edits = new ArrayList<>();
    for (UndoStep.Part part : parts) {
      edits.add(part.schema().track(validation, recording.undo(part, inverse.apply(part))));
    }
    return EditHooks.afterAll(
        edits,
        () -> {
          if (isAllOrNone && parts.size() > 1 && !areAllReverted(parts, recording.parts())) {
            throw new PartialUndoException();
          }
          validation.validate();
        });
  }

  private static boolean areAllReverted(List<UndoStep.Part> parts, List<UndoStep.Part> written) {
    Set<DocumentName> names = new HashSet<>();
    written.forEach(part -> names.add(part.name()));
    return parts.stream()
        .allMatch(part -> names.contains(part.name()) || !part.change().changesValue());
  }
}
