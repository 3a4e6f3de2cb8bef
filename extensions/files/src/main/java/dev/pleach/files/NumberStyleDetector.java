package dev.pleach.files;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Detects the one number style in which all numbers of the file can be parsed. */
final class NumberStyleDetector {
  private final List<CsvColumn> columns;
  private final boolean isCommaSeparated;
  private final Map<NumberStyle, String> examples = new EnumMap<>(NumberStyle.class);

  /** The styles of numbers with several groups, such as 2,192,098, which may also be codes. */
  private final Set<NumberStyle> groupedStyles = EnumSet.noneOf(NumberStyle.class);

  private Optional<String> ambiguous = Optional.empty();
  private String ambiguousCell = "";

  /** The first number such as 1.234 that is a fraction only because commas separate the cells. */
  private Optional<String> assumedFraction = Optional.empty();

  NumberStyleDetector(List<CsvColumn> columns, boolean isCommaSeparated) {
    this.columns = columns;
    this.isCommaSeparated = isCommaSeparated;
  }

  void inspect(CsvRowReader.Row row) {
    for (int i = 0; i < Math.min(columns.size(), row.cells().size()); i++) {
      String cell = NumberStyle.normalize(row.cells().get(i));
      if (columns.get(i).kind() == CsvColumn.Kind.TEXT || !NumberStyle.dependsOnStyle(cell)) {
        continue;
      }
      boolean isAmbiguous = NumberStyle.isAmbiguous(cell);
      Optional<NumberStyle> style =
          isAmbiguous && isCommaSeparated && cell.indexOf(',') < 0
              ? Optional.of(NumberStyle.POINT) // the usual output of programs
              : isAmbiguous ? Optional.empty() : NumberStyle.impliedBy(cell);
      String column = columns.get(i).name();
      if (style.isPresent()) {
        examples.computeIfAbsent(style.get(), _ -> location(cell, row, column));
        if (isAmbiguous && assumedFraction.isEmpty() && style.get().hasNumber(cell)) {
          assumedFraction = Optional.of(location(cell, row, column));
        }
        continue;
      }
      NumberStyle.impliedBy(cell).ifPresent(groupedStyles::add);
      if (ambiguous.isEmpty()) {
        ambiguousCell = cell;
        ambiguous = Optional.of(location(cell, row, column));
      }
    }
  }

  private static String location(String cell, CsvRowReader.Row row, String column) {
    return "'" + cell + "' in line " + row.line() + ", '" + column + "'";
  }

  private String example(NumberStyle style) {
    return examples.getOrDefault(style, "");
  }

  List<String> notes(NumberStyle style, Optional<NumberStyle> amountStyle) {
    List<String> notes = new ArrayList<>();
    if (examples.containsKey(NumberStyle.COMMA)) {
      notes.add("numbers have a decimal comma, such as " + example(style) + " (--decimal)");
    }
    String reading =
        ambiguousCell.indexOf(style.decimal()) < 0
            ? "thousands"
            : style.hasNumber(ambiguousCell) ? "a fraction" : "text";
    ambiguous.ifPresent(
        location ->
            notes.add(location + ", is read as " + reading + " (--decimal, --text COLUMN)"));
    if (assumedFraction.isPresent() && amountStyle.equals(Optional.of(NumberStyle.COMMA))) {
      notes.add(
          assumedFraction.get()
              + ", is read as a fraction, although amounts have a decimal comma (--decimal)");
    }
    return notes;
  }

  /** Returns the style that the numbers show, or empty if the numbers show no single style. */
  Optional<NumberStyle> impliedStyle() {
    Set<NumberStyle> styles = examples.isEmpty() ? groupedStyles : examples.keySet();
    return styles.size() == 1 ? styles.stream().findFirst() : Optional.empty();
  }

  /**
   * Returns the style of the plain numbers.
   *
   * @param amountStyle the style of the amounts with a unit, which decides if all plain numbers are
   *     ambiguous
   * @throws InvalidFileException if the numbers show both styles, or if nothing shows the style
   */
  NumberStyle style(String fileName, Optional<NumberStyle> amountStyle) {
    boolean isComma = examples.containsKey(NumberStyle.COMMA);
    boolean isPoint = examples.containsKey(NumberStyle.POINT);
    if (isComma && isPoint) {
      throw ambiguityError(
          "%s has numbers with both decimal separators, %s, and %s"
              .formatted(fileName, example(NumberStyle.POINT), example(NumberStyle.COMMA)));
    }
    if (ambiguous.isPresent() && impliedStyle().isEmpty()) {
      String problem = ambiguous.get() + ", could have either thousands or decimals";
      return amountStyle.orElseThrow(() -> ambiguityError(fileName + ": " + problem));
    }
    return impliedStyle().orElse(NumberStyle.POINT);
  }

  private static InvalidFileException ambiguityError(String problem) {
    return new InvalidFileException(
        problem
            + "; specify the decimal separator with "
            + OptionNames.DECIMAL
            + " and the columns that are text with "
            + OptionNames.text("COLUMN"));
  }
}
