package dev.pleach.files;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reports the values that are not decimals, although the user requested decimals for their field.
 * Not thread-safe.
 */
final class NonDecimalValues {
  private final Map<String, CellList> kept = new LinkedHashMap<>();
  private final Map<String, CellList> unreadable = new LinkedHashMap<>();

  /** Records the strings and booleans in an imported value. */
  void inspect(String field, Value value, long line) {
    if (value instanceof Value.ListValue list) {
      list.values().forEach(element -> inspect(field, element, line));
    } else if (value instanceof Value.Text || value instanceof Value.Bool) {
      String written = value instanceof Value.Text text ? text.value() : Json.write(value);
      kept.computeIfAbsent(field, _ -> new CellList()).add(written, line);
    }
  }

  /**
   * Records a CSV cell. A cell that has digits but is no number is probably an amount in an
   * unsupported notation.
   */
  void inspectCell(String column, String cell, Value value, NumberStyle style, long line) {
    if (value instanceof Value.Text
        && CellCodec.hasUnescapedDigits(cell)
        && !style.hasNumber(NumberStyle.normalize(cell))) {
      unreadable.computeIfAbsent(column, _ -> new CellList()).add(cell, line);
    } else {
      inspect(column, value, line);
    }
  }

  /** Throws if a recorded cell has an unsupported notation, because sums would ignore the cell. */
  void requireReadable(String fileName) {
    if (!unreadable.isEmpty()) {
      Map.Entry<String, CellList> first = unreadable.entrySet().iterator().next();
      throw refusal(
          fileName, first.getKey(), "these cells are not numbers: " + first.getValue().describe());
    }
  }

  /** Returns the error for a column whose cells cannot all become decimals. */
  static InvalidFileException refusal(String fileName, String column, String reason) {
    return new InvalidFileException(
        "%s: %s cannot be applied, because %s; correct the cells, or omit their rows with %s"
            .formatted(
                fileName, OptionNames.asDecimal(column), reason, OptionNames.skipLines("LINES")));
  }

  List<String> notes() {
    return kept.entrySet().stream()
        .map(
            field ->
                "these values of '%s' are not imported as decimals, so sums ignore the values: %s"
                    .formatted(field.getKey(), field.getValue().describe()))
        .toList();
  }
}
