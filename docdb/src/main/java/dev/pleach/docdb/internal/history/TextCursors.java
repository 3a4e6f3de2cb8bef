package dev.pleach.docdb.internal.history;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TextCursor;
import dev.pleach.crdt.TextSnapshot;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Converts between positions and cursors in one text field of a document. Each conversion runs as
 * an edit that changes nothing, because characters have ids only in the merged state that an editor
 * sees.
 */
public final class TextCursors {
  private final Replica replica;
  private final DocumentName document;
  private final FieldPath field;
  private final Path path;

  public TextCursors(CollectionScope scope, Replica replica, Value id, FieldPath field) {
    this.replica = replica;
    this.document = scope.idMapper().originalName(id);
    this.field = field;
    this.path = new Path(field.parts());
  }

  public CompletionStage<String> cursorAt(int index) {
    return withEditor(
        (editor, found) -> {
          TextSnapshot text =
              found.orElseThrow(
                  () -> new InvalidQueryException("the field '" + field + "' contains no text"));
          if (index < 0 || index > text.length()) {
            throw new InvalidQueryException(
                "cannot create a cursor at index "
                    + index
                    + " of '"
                    + field
                    + "', whose length is "
                    + text.length());
          }
          return editor
              .cursor(path, text.toCodePoints(text.toCodePoints(index) < 0 ? index + 1 : index))
              .toString();
        });
  }

  public CompletionStage<OptionalInt> indexOf(String cursor) {
    TextCursor parsed = TextCursor.parse(cursor);
    return withEditor(
        (editor, found) -> {
          OptionalInt index = editor.indexOf(path, parsed);
          return index.isPresent() && found.isPresent()
              ? OptionalInt.of(found.get().fromCodePoints(index.getAsInt()))
              : OptionalInt.empty();
        });
  }

  private <T> CompletionStage<T> withEditor(
      BiFunction<DocumentEditor, Optional<TextSnapshot>, T> query) {
    CompletableFuture<T> result = new CompletableFuture<>();
    DocumentEdit edit =
        new DocumentEdit(
            document,
            (editor, state) -> result.complete(query.apply(editor, TextSnapshot.at(state, path))));
    return replica.edit(List.of(edit)).thenCompose(_ -> result);
  }
}
