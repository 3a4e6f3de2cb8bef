package dev.pleach.docdb;

import dev.pleach.crdt.Reversible;
import dev.pleach.dag.DocumentName;
import dev.pleach.replica.DocumentEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Notes what the edits of one commit do, so that it can be undone. It is filled on the lane, and
 * read once the commit is durable.
 */
final class Recording {
  private final List<UndoStep.Part> parts = new ArrayList<>();

  /** Returns each of the first edits with a look behind it, and then the others. */
  List<DocumentEdit> ofFirst(int count, CollectionScope scope, List<DocumentEdit> edits) {
    List<DocumentEdit> all = new ArrayList<>(count + edits.size());
    for (DocumentEdit edit : edits.subList(0, count)) {
      Reversible.Start[] start = new Reversible.Start[1];
      all.add(
          new DocumentEdit(
              edit.name(),
              (editor, now) -> {
                start[0] = Reversible.start(editor);
                edit.edit().apply(editor, now);
              }));
      all.add(look(scope, edit.name(), () -> start[0]));
    }
    all.addAll(edits.subList(count, edits.size()));
    return all;
  }

  /**
   * What an edit leaves is merged for the next, so the look at that is one which writes nothing.
   */
  DocumentEdit look(CollectionScope scope, DocumentName first, Supplier<Reversible.Start> start) {
    return new DocumentEdit(
        first,
        (editor, now) ->
            start
                .get()
                .end(editor)
                .map(
                    change ->
                        new UndoStep.Part(scope, first, scope.naming().current(first), change))
                .ifPresent(parts::add));
  }

  /** Forgets what a transaction has tried: its commit makes all edits anew. */
  void clear() {
    parts.clear();
  }

  /** Makes it a step of the undo managers. */
  void tell(boolean isTransaction) {
    if (!parts.isEmpty()) {
      parts.get(0).scope().engine().undoManagers().written(parts(), isTransaction);
    }
  }

  List<UndoStep.Part> parts() {
    return List.copyOf(parts);
  }
}
