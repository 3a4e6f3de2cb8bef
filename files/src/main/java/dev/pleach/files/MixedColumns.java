package dev.pleach.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds columns in which some cells are numbers and others are texts with digits, as 9.30 beside
 * 10:00, or 700 beside B7. Their numbers may be none, and would lose how they are written.
 */
final class MixedColumns {
  private final Map<Integer, String> numbers = new HashMap<>();
  private final Map<Integer, String> texts = new HashMap<>();
  private final List<NumberStyle> styles;

  /** Begins with the style of the table, or with all if none is told: one alone may be shown. */
  MixedColumns(Optional<NumberStyle> told) {
    this.styles = told.map(List::of).orElse(List.of(NumberStyle.values()));
  }

  void see(CsvRows.Row row) {
    for (int i = 0; i < row.cells().size(); i++) {
      if (numbers.containsKey(i) && texts.containsKey(i)) {
        continue;
      }
      String cell = row.cells().get(i);
      if (Cells.hasOpenDigits(cell)) {
        boolean isNumber =
            styles.stream().anyMatch(style -> style.number(NumberStyle.plain(cell)).isPresent());
        (isNumber ? numbers : texts).putIfAbsent(i, "'" + cell + "' in line " + row.line());
      }
    }
  }

  /** Returns a sentence for each that is not text as a whole. */
  List<String> notes(List<CsvColumn> columns) {
    List<String> notes = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      String number = numbers.get(i);
      String text = texts.get(i);
      if (number != null && text != null && columns.get(i).kind() != CsvColumn.Kind.TEXT) {
        notes.add(note(columns.get(i).name(), number, text));
      }
    }
    return notes;
  }

  private static String note(String column, String number, String text) {
    return "'%s' has numbers, as %s, and texts, as %s; --text '%s' keeps all of it as it is written"
        .formatted(column, number, text, column);
  }
}
