package dev.pleach.files;

import dev.pleach.docdb.Document;
import dev.pleach.files.CsvRowReader.Row;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Refuses a header that the user has not specified, if the first rows of the file have a second
 * reading. A wrong header would lose rows, or store values as field names.
 */
final class CsvHeaderValidator {
  /** A title and a subtitle are skipped. More lines could be a table with one column. */
  private static final int TITLES_MAX = 2;

  private static final Pattern COMMON_NAME =
      Pattern.compile(
          "(?iu)\\w*_id|id|(?:first|last|full|user|sur|vor|nach)?[ _]?name|nom|nombre|nome|naam"
              + "|title|titel|e-?mail|description|category");

  /** The tests for numbers and amounts, email addresses, URLs, dates, times and booleans. */
  private static final List<Predicate<String>> VALUE_TYPES =
      List.of(
          cell -> Amount.parse(cell).isPresent() || NumberStyle.isCode(cell),
          Pattern.compile("[^@\\s]+@[^@\\s.]+\\.[^@\\s]+").asMatchPredicate(),
          Pattern.compile("https?://\\S+").asMatchPredicate(),
          Pattern.compile("\\d{1,4}([-./])\\d\\d?\\1\\d{1,4}(?:[T ].*)?").asMatchPredicate(),
          Pattern.compile("\\d\\d?(?::\\d\\d){1,2}").asMatchPredicate(),
          Pattern.compile("(?i)true|false").asMatchPredicate());

  private final String fileName;
  private final CsvSample sample;
  private final char separator;
  private final Row header;
  private final List<Row> titles;
  private final List<Row> data;

  CsvHeaderValidator(String fileName, CsvSample sample, char separator, Row header) {
    this.fileName = fileName;
    this.sample = sample;
    this.separator = separator;
    this.header = header;
    this.titles =
        sample.rows(separator).stream().takeWhile(row -> row.line() < header.line()).toList();
    this.data = sample.below(separator, header.line());
  }

  /**
   * Returns a note if titles are skipped, or if nothing distinguishes the header from data.
   *
   * @throws InvalidFileException if another line, or no line, may be the header
   */
  List<String> validate() {
    requireTitlesAbove();
    requireNoOtherTable();
    requireNames();
    requireNameForEachColumn();
    if (!titles.isEmpty()) {
      return List.of(
          "line %s is used as the header, and the lines above it are skipped; --header LINE selects another header"
              .formatted(header.line()));
    }
    return isHeader(header, data)
        ? List.of()
        : List.of(
            "line %s is used as the header; if the line is data, use %s"
                .formatted(header.line(), OptionNames.COLUMNS));
  }

  private void requireTitlesAbove() {
    List<Row> plain = titles.stream().filter(row -> !row.cell(0).startsWith("#")).toList();
    boolean isSetApart = header.followsEmptyRow() || isHeader(header, data);
    boolean isData =
        findValue().isPresent()
            || plain.stream().anyMatch(row -> NumberStyle.isNumber(row.cell(0)));
    if (!plain.isEmpty() && (plain.size() > TITLES_MAX || !isSetApart || isData)) {
      throw twoHeaders(plain.get(0), header);
    }
  }

  private void requireNoOtherTable() {
    Optional<CsvSample.Table> other = sample.findOtherTable(separator, header);
    if (other.isPresent()) {
      throw twoHeaders(header, other.get().header());
    }
    boolean isAlone = data.size() > 1 && data.get(0).followsEmptyRow();
    boolean looksLikeTitle =
        (header.nonBlankCount() == 1 && isAlone && !data.get(1).followsEmptyRow())
            || (data.size() > 1 && hasCommonName(data.get(0)));
    if (looksLikeTitle && !isHeader(header, data)) {
      throw twoHeaders(header, data.get(0));
    }
  }

  private InvalidFileException twoHeaders(Row upper, Row lower) {
    return refusal(
        "line %s or line %s may be the header; use %s to import all rows below line %s, or %s to skip the lines above line %s"
            .formatted(
                upper.line(),
                lower.line(),
                OptionNames.header(upper.line()),
                upper.line(),
                OptionNames.header(lower.line()),
                lower.line()));
  }

  private void requireNames() {
    Optional<String> value = findValue();
    if (value.isPresent()) {
      throw refusal(
          ("line %s should be the header, but contains the value '%s'; use %s if the line has the"
                  + " column names, --header LINE if another line has them, or %s if the file has"
                  + " no header")
              .formatted(
                  header.line(),
                  value.get(),
                  OptionNames.header(header.line()),
                  OptionNames.COLUMNS));
    }
  }

  /** Returns a cell of the header that is a number, or has the type of a value in its column. */
  private Optional<String> findValue() {
    if (header.cells().stream().anyMatch(Document.ID::equalsIgnoreCase)) {
      return Optional.empty();
    }
    return IntStream.range(0, header.cells().size())
        .filter(i -> NumberStyle.isNumber(header.cell(i)) || hasTypeOfColumn(i))
        .mapToObj(header::cell)
        .findFirst();
  }

  private boolean hasTypeOfColumn(int column) {
    return VALUE_TYPES.stream()
        .filter(type -> type.test(header.cell(column)))
        .anyMatch(type -> data.stream().anyMatch(row -> type.test(row.cell(column))));
  }

  /** R omits the name of the first column, and other programs omit the name of the last. */
  private void requireNameForEachColumn() {
    int width = header.cells().size() + 1;
    if (data.size() > 1 && data.stream().allMatch(row -> row.width() == width)) {
      throw refusal(
          ("every row has one more cell than the header in line %s; use %s if the last column has"
                  + " no name, and add %s if another column has no name. A cell that contains the"
                  + " separator needs quotes")
              .formatted(header.line(), OptionNames.header(header.line()), OptionNames.COLUMNS));
    }
  }

  private InvalidFileException refusal(String problem) {
    return new InvalidFileException(fileName + ": " + problem);
  }

  /** Returns true if a row has a common column name, or a name above a column of values. */
  static boolean isHeader(Row row, List<Row> data) {
    return hasCommonName(row) || hasNameAboveValues(row, data);
  }

  private static boolean hasCommonName(Row row) {
    return row.cells().stream().anyMatch(COMMON_NAME.asMatchPredicate());
  }

  static boolean hasNameAboveValues(Row row, List<Row> data) {
    return IntStream.range(0, row.cells().size())
        .filter(i -> !CellCodec.isPlaceholder(row.cell(i)) && !isValue(row.cell(i)))
        .anyMatch(
            i -> data.stream().filter(below -> isValue(below.cell(i))).count() * 2 > data.size());
  }

  /** Returns true if no cell of a row is a number, a date or another value. */
  static boolean hasOnlyNames(Row row) {
    return row.cells().stream().noneMatch(CsvHeaderValidator::isValue);
  }

  private static boolean isValue(String cell) {
    return (!cell.isEmpty() && Character.isDigit(cell.charAt(0)))
        || CellCodec.isNonStringValue(cell)
        || VALUE_TYPES.stream().anyMatch(type -> type.test(cell));
  }
}
