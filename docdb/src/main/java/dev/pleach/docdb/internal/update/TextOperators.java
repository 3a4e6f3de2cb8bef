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
      return place -> {
        String now = place.text(NAME);
        place.edit(now, TextChange.between(now, text.value()));
      };
    }
    if (operand instanceof Value.ListValue list) {
      List<SpanEdit> edits = list.values().stream().map(SpanEdit::parse).toList();
      return place -> SpanEdit.apply(edits, place, place.text(NAME));
    }
    Map<String, Value> parts =
        operand instanceof Value.MapValue map ? map.entries() : Map.<String, Value>of();
    if (parts.keySet().equals(Set.of("$seen", "$text"))) {
      return merge(text("$seen", parts), text("$text", parts));
    }
    if (parts.containsKey("$at")
        && Set.of("$at", "$delete", "$insert").containsAll(parts.keySet())) {
      return splice(
          whole("$at", parts),
          parts.containsKey("$delete") ? whole("$delete", parts) : 0,
          parts.containsKey("$insert") ? text("$insert", parts) : "");
    }
    throw new InvalidQueryException(
        NAME
            + " takes the new text, {\"$seen\": text, \"$text\": new text}, {\"$at\": index,"
            + " \"$delete\": count, \"$insert\": text} or a list of edits, got "
            + JsonText.shown(operand));
  }

  private static UpdateAction merge(String seen, String text) {
    List<TextChange> changes = TextChange.between(seen, text);
    return place -> {
      String now = place.text(NAME);
      place.edit(now, TextDifference.beside(TextChange.between(seen, now), changes));
    };
  }

  private static UpdateAction splice(long at, long delete, String insert) {
    if (delete < 0) {
      throw new InvalidQueryException(
          NAME
              + " deletes forwards from $at, so the count must not be negative; got $delete "
              + delete);
    }
    return place -> {
      String now = place.text(NAME);
      int length = now.length();
      int from = (int) (at < 0 ? Math.max(0, length + at) : Math.min(length, at));
      int to = (int) Math.min(length, from + Math.min(delete, length));
      requireWhole(place, now, from);
      requireWhole(place, now, to);
      place.edit(now, List.of(new TextChange(from, now.substring(from, to), insert)));
    };
  }

  /** Verifies that an index does not split a surrogate pair. */
  static void requireWhole(UpdateTarget place, String text, int at) {
    if (at > 0
        && at < text.length()
        && Character.isSurrogatePair(text.charAt(at - 1), text.charAt(at))) {
      throw place.wrong(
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
    throw wrong(name, "a string", parts);
  }

  private static long whole(String name, Map<String, Value> parts) {
    if (parts.get(name) instanceof Value.Int number && number.isInt64()) {
      return number.int64();
    }
    throw wrong(name, "an integer", parts);
  }

  private static InvalidQueryException wrong(String name, String what, Map<String, Value> parts) {
    return new InvalidQueryException(
        name + " takes " + what + ", got " + JsonText.shown(parts.getOrDefault(name, Value.NULL)));
  }
}
