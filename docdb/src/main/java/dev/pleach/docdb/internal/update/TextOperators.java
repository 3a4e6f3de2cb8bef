package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.TextChange;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Implements {@code $editText}, the update operator for collaborative texts. */
final class TextOperators {
  private static final String NAME = "$editText";

  private TextOperators() {}

  /**
   * Parses the operand, which is the new text, the new text together with the text that it was
   * based on, a single splice, or a list of {@link SpanEdit}s.
   */
  static UpdateAction edit(Value operand) {
    if (operand instanceof Value.Text text) {
      return target -> {
        String current = target.text(NAME);
        target.edit(current, TextChange.between(current, text.value()));
      };
    }
    if (operand instanceof Value.ListValue list) {
      List<SpanEdit> edits = list.values().stream().map(SpanEdit::parse).toList();
      return target -> target.editSpans(target.text(NAME), edits);
    }
    Map<String, Value> parts =
        operand instanceof Value.MapValue map ? map.entries() : Map.<String, Value>of();
    if (parts.keySet().equals(Set.of("$seen", "$text"))) {
      return merge(text("$seen", parts), text("$text", parts));
    }
    if (parts.containsKey("$at")
        && Set.of("$at", "$delete", "$insert").containsAll(parts.keySet())) {
      return splice(
          integer("$at", parts),
          parts.containsKey("$delete") ? integer("$delete", parts) : 0,
          parts.containsKey("$insert") ? text("$insert", parts) : "");
    }
    throw new InvalidQueryException(
        NAME
            + " takes the new text, {\"$seen\": text, \"$text\": new text}, {\"$at\": index,"
            + " \"$delete\": count, \"$insert\": text} or a list of edits, got "
            + JsonText.abbreviated(operand));
  }

  private static UpdateAction merge(String original, String text) {
    List<TextChange> changes = TextChange.between(original, text);
    return target -> {
      String current = target.text(NAME);
      target.edit(current, TextDifference.rebase(TextChange.between(original, current), changes));
    };
  }

  private static UpdateAction splice(long at, long delete, String insert) {
    if (delete < 0) {
      throw new InvalidQueryException(
          NAME
              + " deletes forwards from $at, so the count must not be negative; got $delete "
              + delete);
    }
    return target -> {
      String current = target.text(NAME);
      int length = current.length();
      int from = (int) (at < 0 ? Math.max(0, length + at) : Math.min(length, at));
      int to = (int) Math.min(length, from + Math.min(delete, length));
      requireCodePointBoundary(target, current, from);
      requireCodePointBoundary(target, current, to);
      target.edit(current, List.of(new TextChange(from, current.substring(from, to), insert)));
    };
  }

  /** Verifies that an index does not split a surrogate pair. */
  static void requireCodePointBoundary(UpdateTarget target, String text, int at) {
    if (at > 0
        && at < text.length()
        && Character.isSurrogatePair(text.charAt(at - 1), text.charAt(at))) {
      throw target.invalidUpdate(
          NAME
              + " at "
              + at
              + " would split "
              + text.substring(at - 1, at + 1)
              + ", which occupies two UTF-16 code units");
    }
  }

  private static String text(String name, Map<String, Value> parts) {
    if (parts.get(name) instanceof Value.Text text) {
      return text.value();
    }
    throw invalidOperand(name, "a string", parts);
  }

  private static long integer(String name, Map<String, Value> parts) {
    if (parts.get(name) instanceof Value.Int number && number.isInt64()) {
      return number.int64();
    }
    throw invalidOperand(name, "an integer", parts);
  }

  private static InvalidQueryException invalidOperand(
      String name, String expected, Map<String, Value> parts) {
    return new InvalidQueryException(
        name
            + " takes "
            + expected
            + ", got "
            + JsonText.abbreviated(parts.getOrDefault(name, Value.NULL)));
  }
}
