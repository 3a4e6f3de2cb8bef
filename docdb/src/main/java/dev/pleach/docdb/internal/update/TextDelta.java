package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TextSnapshot;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import java.util.List;

/** A sequence of {@link SpanEdit}s for a known version of a text. Immutable. */
public final class TextDelta {
  private final List<SpanEdit> edits;

  /** Parses the edits, and throws {@link InvalidQueryException} if an edit is malformed. */
  public TextDelta(List<Document> edits) {
    this.edits = edits.stream().map(edit -> SpanEdit.parse(edit.toValue())).toList();
  }

  /** Creates the ops, and throws {@link InvalidQueryException} if the text lacks a position. */
  public void apply(DocumentEditor editor, Path path, TextSnapshot text) {
    SpanEdit.apply(
        edits,
        editor,
        path,
        (from, to) -> {
          if (to > text.length() || text.toCodePoints((int) to) < 0) {
            throw new InvalidQueryException(
                "the position "
                    + to
                    + " of a text edit splits a character or exceeds the length "
                    + text.length()
                    + "; positions count the UTF-16 code units of the given version");
          }
          return (long) text.toCodePoints((int) to) - text.toCodePoints((int) from);
        });
  }
}
