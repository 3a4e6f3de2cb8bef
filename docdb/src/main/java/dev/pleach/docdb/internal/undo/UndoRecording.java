package dev.pleach.docdb.internal.undo;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Reversible;
import dev.pleach.dag.DocumentName;
import dev.pleach.docdb.internal.schema.CollectionSchema;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.EditHooks;
import dev.pleach.replica.DocumentEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Records the changes that the edits of one commit make, so that the commit can be undone. The
 * recording is filled on the engine thread, and is read after the commit is durable.
 */
public final class UndoRecording {
  private final List<UndoStep.Part> parts = new ArrayList<>();

  /** Returns edits that add their changes to this recording. */
  public List<DocumentEdit> track(
      CollectionScope scope, CollectionSchema schema, List<DocumentEdit> edits) {
    return edits.stream().map(edit -> track(scope, schema, edit)).toList();
  }

  private DocumentEdit track(CollectionScope scope, CollectionSchema schema, DocumentEdit edit) {
    Reversible.Start[] start = new Reversible.Start[1];
    return EditHooks.around(
        edit,
        (editor, _) -> start[0] = Reversible.start(editor),
        (editor, _) -> add(scope, schema, edit.name(), start[0].end(editor)));
  }

  /** Returns an edit that undoes a part, and adds its own change to this recording. */
  public DocumentEdit undo(UndoStep.Part part, Function<DocumentEditor, Reversible.Start> inverse) {
    Reversible.Start[] start = new Reversible.Start[1];
    return EditHooks.after(
        new DocumentEdit(
            part.originalName(),
            (editor, _) -> start[0] = inverse.apply(editor.restoreTextsAsStrings())),
        (editor, _) -> add(part.scope(), part.schema(), part.originalName(), start[0].end(editor)));
  }

  private void add(
      CollectionScope scope,
      CollectionSchema schema,
      DocumentName originalName,
      Optional<Reversible> change) {
    change.ifPresent(
        reversible ->
            parts.add(
                new UndoStep.Part(
                    scope,
                    schema,
                    originalName,
                    scope.idMapper().resolve(originalName),
                    reversible)));
  }

  /**
   * Discards the changes from the provisional edits of a transaction, because the commit applies
   * all edits again.
   */
  public void clear() {
    parts.clear();
  }

  public List<UndoStep.Part> parts() {
    return List.copyOf(parts);
  }
}
