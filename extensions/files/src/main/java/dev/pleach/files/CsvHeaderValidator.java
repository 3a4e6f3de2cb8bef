package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks that a detected CSV header is not a data row, which the import would lose. */
final class CsvHeaderValidator {
  private static final Pattern COMMON_NAME =
      Pattern.compile(
          "(?iu)\\w*_id|id|(?:first|last|full|user|sur|vor|nach)?[ _]?name|nom|nombre|nome|naam"
              + "|title|titel|e-?mail|description|category");

  /** The tests for email addresses, URLs, dates, booleans and amounts. */
  private static final List<Predicate<String>> VALUE_TYPES =
      List.of(
          Pattern.compile("[^@\\s]+@[^@\\s.]+\\.[^@\\s]+").asMatchPredicate(),
          Pattern.compile("https?://\\S+").asMatchPredicate(),
          Pattern.compile("\\d{1,4}([-./])\\d\\d?\\1\\d{1,4}(?:[T ].*)?").asMatchPredicate(),
          Pattern.compile("(?i)true|false").asMatchPredicate(),
          cell -> Amount.parse(cell).filter(amount -> !amount.unit().isEmpty()).isPresent());

  private static final List<Predicate<String>> NUMBER_AND_VALUE_TYPES =
      Stream.<Predicate<String>>concat(Stream.of(NumberStyle::isNumber), VALUE_TYPES.stream())
          .toList();

  private CsvHeaderValidator() {}

  /**
   * Returns a note if nothing distinguishes the header from the rows below.
   *
   * @param otherHeader the advice about another possible header, which an error includes
   * @throws InvalidFileException if the header has a number, or a value of its column's type
   */
  static Optional<String> validate(
      String fileName,
      CsvRowReader.Row header,
      List<CsvRowReader.Row> data,
      Optional<String> otherHeader) {
    if (header.cells().stream().anyMatch(Document.ID::equalsIgnoreCase)) {
      return Optional.empty();
    }
    boolean isDistinct = isDistinct(header, data);
    String remedy =
        "use %s if the line has the column names, or %s if the file has no header"
            .formatted(OptionNames.header(header.line()), OptionNames.COLUMNS);
    for (int i = 0; i < header.cells().size(); i++) {
      String cell = header.cell(i);
      String below = data.isEmpty() ? "" : data.get(0).cell(i);
      if (NumberStyle.isNumber(cell)
          || (!isDistinct
              && VALUE_TYPES.stream().anyMatch(type -> type.test(cell) && type.test(below)))) {
        throw new InvalidFileException(
            "%s: line %s should be the header, but contains '%s'; %s"
                    .formatted(fileName, header.line(), cell, remedy)
                + otherHeader.map(advice -> "; " + advice).orElse(""));
      }
    }
    return isDistinct
        ? Optional.empty()
        : Optional.of(
            "line %s is used as the header, but could also be data: %s; %s"
                .formatted(header.line(), String.join(", ", header.cells()), remedy));
  }

  /** Returns true if the header has a common column name, or a word above a column of values. */
  static boolean isDistinct(CsvRowReader.Row header, List<CsvRowReader.Row> data) {
    return hasCommonName(header)
        || IntStream.range(0, header.cells().size())
            .filter(i -> !CellCodec.isPlaceholder(header.cell(i)) && !isValue(header.cell(i)))
            .anyMatch(
                i -> data.stream().filter(row -> isValue(row.cell(i))).count() * 2 > data.size());
  }

  static boolean hasCommonName(CsvRowReader.Row header) {
    return header.cells().stream().anyMatch(COMMON_NAME.asMatchPredicate());
  }

  /**
   * Returns true if a cell is a number, an email address, a URL, a date, a boolean or an amount.
   */
  static boolean hasValueType(String cell) {
    return NUMBER_AND_VALUE_TYPES.stream().anyMatch(type -> type.test(cell));
  }

  /** Returns the number of cells that have the most frequent value type of a column. */
  static long countValuesOfOneType(List<CsvRowReader.Row> rows, int column) {
    return NUMBER_AND_VALUE_TYPES.stream()
        .mapToLong(type -> rows.stream().filter(row -> type.test(row.cell(column))).count())
        .max()
        .orElse(0);
  }

  /** Returns true if a cell resembles a number, a date or another value, and not a name. */
  static boolean isValue(String cell) {
    return (!cell.isEmpty() && Character.isDigit(cell.charAt(0)))
        || Amount.resemblesAmount(cell)
        || CellCodec.isNonStringValue(cell)
        || VALUE_TYPES.stream().anyMatch(type -> type.test(cell));
  }
}
