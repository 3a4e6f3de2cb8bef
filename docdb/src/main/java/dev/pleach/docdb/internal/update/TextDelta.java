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
    int from = 0; // The position in the old text, in UTF-16 code units.
    int index = 0; // The position in the new text, in code points.
    for (SpanEdit edit : edits) {
      long to = (long) from + edit.length();
      if (to > text.length() || text.toCodePoints((int) to) < 0) {
        throw new InvalidQueryException(
            "the position "
                + to
                + " of a text edit splits a character or exceeds the length "
                + text.length()
                + "; positions count the UTF-16 code units of the given version");
      }
      int count = text.toCodePoints((int) to) - text.toCodePoints(from);
      int at = index;
      if (!edit.text().isEmpty()) {
        editor.insertText(path, at, edit.text(), edit.marks());
        index += edit.text().codePointCount(0, edit.text().length());
      } else if (count > 0 && edit.action() == SpanEdit.Action.DELETE) {
        editor.deleteText(path, at, count);
      } else if (count > 0) {
        edit.marks().forEach((name, value) -> editor.markText(path, at, count, name, value));
        index += count;
      }
      from = (int) to;
    }
  }
}
