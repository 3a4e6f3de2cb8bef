package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongBinaryOperator;

/**
 * One retain, insert or delete operation on a text with marks, in the format of Quill's Delta.
 *
 * @param action the kind of operation
 * @param length the length in UTF-16 code units; 0 for an insertion
 * @param text the inserted string
 * @param marks the marks of the inserted string, or the marks to change on the retained range
 */
record SpanEdit(Action action, int length, String text, Map<String, Value> marks) {
  enum Action {
    RETAIN,
    INSERT,
    DELETE
  }

  private static final Set<String> NAMES = Set.of("retain", "insert", "delete", "attributes");

  static SpanEdit parse(Value edit) {
    if (edit instanceof Value.MapValue map && NAMES.containsAll(map.entries().keySet())) {
      Map<String, Value> parts = map.entries();
      boolean isMarked = parts.containsKey("attributes");
      Map<String, Value> marks = marks(parts);
      if (parts.size() == (isMarked ? 2 : 1)) {
        if (parts.get("insert") instanceof Value.Text text) {
          return new SpanEdit(Action.INSERT, 0, text.value(), marks);
        }
        if (parts.containsKey("retain")) {
          return new SpanEdit(Action.RETAIN, length(parts.get("retain")), "", marks);
        }
        if (parts.containsKey("delete") && !isMarked) {
          return new SpanEdit(Action.DELETE, length(parts.get("delete")), "", marks);
        }
      }
    }
    throw invalidEdit(edit);
  }

  private static Map<String, Value> marks(Map<String, Value> parts) {
    Value marks = parts.getOrDefault("attributes", Value.of(Map.of()));
    if (marks instanceof Value.MapValue map) {
      return map.entries();
    }
    throw invalidEdit(marks);
  }

  private static int length(Value value) {
    if (value instanceof Value.Int number
        && number.isInt64()
        && number.int64() >= 0
        && number.int64() <= Integer.MAX_VALUE) {
      return (int) number.int64();
    }
    throw invalidEdit(value);
  }

  private static InvalidQueryException invalidEdit(Value edit) {
    return new InvalidQueryException(
        "a text edit must be {\"retain\": count}, {\"insert\": text} or {\"delete\":"
            + " count}, the first two optionally with \"attributes\": {name: value}; got "
            + JsonText.abbreviated(edit));
  }

  /**
   * Creates the ops of a sequence of edits.
   *
   * @param codePoints returns the number of code points between two UTF-16 positions of the text
   *     before the edits, or throws if a position is invalid
   */
  static void apply(
      List<SpanEdit> edits, DocumentEditor editor, Path path, LongBinaryOperator codePoints) {
    long from = 0; // The position in the old text, in UTF-16 code units.
    int index = 0; // The position in the new text, in code points.
    for (SpanEdit edit : edits) {
      int count = (int) codePoints.applyAsLong(from, from + edit.length);
      int at = index;
      if (!edit.text.isEmpty()) {
        editor.insertText(path, at, edit.text, edit.marks);
        index += edit.text.codePointCount(0, edit.text.length());
      } else if (count > 0 && edit.action == Action.DELETE) {
        editor.deleteText(path, at, count);
      } else if (count > 0) {
        edit.marks.forEach((name, value) -> editor.markText(path, at, count, name, value));
        index += count;
      }
      from += edit.length;
    }
  }
}
