package dev.pleach.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds columns that contain both numbers and strings with digits, such as 9.30 and 10:00, or 700
 * and B7. The numbers in such a column may really be strings, and would lose their original
 * notation.
 */
final class MixedColumnDetector {
  private final Map<Integer, String> numbers = new HashMap<>();
  private final Map<Integer, String> texts = new HashMap<>();
  private final List<NumberStyle> styles;

  /**
   * Creates a detector for the specified number style. If no style is specified, all styles are
   * tried, because the file may turn out to use any one of them.
   */
  MixedColumnDetector(Optional<NumberStyle> specifiedStyle) {
    this.styles = specifiedStyle.map(List::of).orElse(List.of(NumberStyle.values()));
  }

  void inspect(CsvRowReader.Row row, List<CsvColumn> columns) {
    for (int i = 0; i < row.cells().size(); i++) {
      if (numbers.containsKey(i) && texts.containsKey(i)) {
        continue;
      }
      String cell = row.cells().get(i);
      if (CellCodec.hasUnescapedDigits(cell)) {
        boolean isDecimal = i < columns.size() && columns.get(i).isDecimal();
        boolean isNumber =
            styles.stream()
                .flatMap(style -> style.toPlain(NumberStyle.normalize(cell)).stream())
                .anyMatch(number -> isDecimal || !NumberConverter.isOversizedInteger(number));
        (isNumber ? numbers : texts).putIfAbsent(i, "'" + cell + "' in line " + row.line());
      }
    }
  }

  /** Returns a note for each mixed column that is not already read entirely as text. */
  List<String> notes(List<CsvColumn> columns) {
    List<String> notes = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      String number = numbers.get(i);
      String text = texts.get(i);
      if (number != null
          && text != null
          && columns.get(i).kind() != CsvColumn.Kind.TEXT
          && columns.get(i).amountStyle().isEmpty()) {
        notes.add(note(columns.get(i).name(), number, text));
      }
    }
    return notes;
  }

  private static String note(String column, String number, String text) {
    return ("'%s' has numbers, such as %s, and strings, such as %s; %s keeps the"
            + " whole column as written")
        .formatted(column, number, text, OptionNames.text(column));
  }
}
