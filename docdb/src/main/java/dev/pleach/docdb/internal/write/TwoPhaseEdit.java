package dev.pleach.docdb.internal.write;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.store.EditHooks;
import dev.pleach.replica.DocumentEdit;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** An edit of one document whose filters and expressions are separate from the creation of ops. */
record TwoPhaseEdit(
    Value id,
    Evaluator evaluator,
    Applier applier,
    Optional<BiConsumer<Supplier<Document>, Document>> resultCheck) {
  /** Decides how a document changes. Has no side effects, and may run on any thread. */
  interface Evaluator {
    Evaluator NONE = (_, _) -> Optional.empty();

    /** Returns the change, or empty if the document does not match. */
    Optional<CollectionWriter.Change> evaluate(DocumentSnapshot state, Optional<Document> current);
  }

  /** Creates the ops on the engine thread, from the evaluator's result for the same state. */
  interface Applier {
    void apply(
        DocumentEditor editor,
        DocumentSnapshot state,
        Optional<Document> current,
        Optional<CollectionWriter.Change> change);
  }

  static TwoPhaseEdit withoutEvaluation(Value id, DocumentEdit.Edit edit) {
    return new TwoPhaseEdit(
        id, Evaluator.NONE, (editor, state, _, _) -> edit.apply(editor, state), Optional.empty());
  }

  /** Adds the check of the result to one attempt of this edit. */
  DocumentEdit withResultCheck(DocumentEdit attempt) {
    if (resultCheck.isEmpty()) {
      return attempt;
    }
    // A request retains its edits until its end, so the former state is released after the check.
    AtomicReference<Optional<DocumentSnapshot>> before = new AtomicReference<>(Optional.empty());
    return EditHooks.around(
        attempt,
        (_, state) -> before.set(Optional.of(state)),
        (_, result) -> {
          DocumentSnapshot former = before.getAndSet(Optional.empty()).orElse(result);
          materialize(result)
              .ifPresent(
                  after ->
                      resultCheck
                          .orElseThrow()
                          .accept(() -> materialize(former).orElse(after), after));
        });
  }

  Optional<Document> materialize(DocumentSnapshot state) {
    return state.exists() ? Optional.of(DocumentIdMapper.materialize(id, state)) : Optional.empty();
  }
}
