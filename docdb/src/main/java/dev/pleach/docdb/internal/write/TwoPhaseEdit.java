package dev.pleach.docdb.internal.write;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.replica.DocumentEdit;
import java.util.Optional;

/** An edit of one document whose filters and expressions are separate from the creation of ops. */
record TwoPhaseEdit(Value id, Evaluator evaluator, Applier applier) {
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
    return new TwoPhaseEdit(id, Evaluator.NONE, (editor, state, _, _) -> edit.apply(editor, state));
  }

  Optional<Document> materialize(DocumentSnapshot state) {
    return state.exists() ? Optional.of(DocumentIdMapper.materialize(id, state)) : Optional.empty();
  }
}
