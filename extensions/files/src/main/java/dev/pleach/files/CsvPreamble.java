package dev.pleach.files;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the header of a table below a preamble, as in a bank statement. A preamble consists of free
 * text or of labels with values, and may have more lines than the table.
 *
 * <p>A narrow table in which some cells contain the separator looks similar. A header is therefore
 * accepted only with two of three signs: an empty line above, at least three columns, and a common
 * name or a name above a column of values. Rows that {@linkplain NarrowTableDetector may be a
 * table} are never a preamble, because the import would omit those rows.
 */
final class CsvPreamble {
  /** The maximum number of non-blank rows above the header. */
  private static final int ROWS_MAX = 200;

  /** The number of cells in a row that has a label and a value. */
  private static final int LABELLED_CELLS = 2;

  /** The greatest number of parts that consecutive cells of one column may have by chance. */
  private static final int ACCIDENTAL_CELLS_MAX = 4;

  private CsvPreamble() {}

  /**
   * Returns the header below the preamble, or empty if the rows have no preamble.
   *
   * @param assumed the row that is otherwise the header. Only a wider row can replace this row.
   */
  static Optional<CsvRowReader.Row> findHeader(
      List<CsvRowReader.Row> rows, CsvRowReader.Row assumed) {
    return findCandidates(rows, assumed)
        .filter(index -> isPreamble(rows, index, assumed))
        .mapToObj(rows::get)
        .findFirst();
  }

  /** Returns the first row that may begin a wider table, even if the rows above are a table too. */
  static Optional<CsvRowReader.Row> findWiderHeader(
      List<CsvRowReader.Row> rows, CsvRowReader.Row assumed) {
    return findCandidates(rows, assumed).mapToObj(rows::get).findFirst();
  }

  private static IntStream findCandidates(List<CsvRowReader.Row> rows, CsvRowReader.Row assumed) {
    return IntStream.range(rows.indexOf(assumed) + 1, Math.min(rows.size() - 1, ROWS_MAX + 1))
        .filter(index -> rows.get(index).nonBlankCount() > assumed.cells().size())
        .filter(index -> beginsTable(rows, index) && resemblesHeader(rows, index, assumed));
  }

  /** Returns true if the rows above an index are a preamble. */
  private static boolean isPreamble(
      List<CsvRowReader.Row> rows, int index, CsvRowReader.Row assumed) {
    return medianCellCount(rows.subList(0, index)) <= LABELLED_CELLS
        && !NarrowTableDetector.mayBeTable(
            assumed,
            rows.subList(rows.indexOf(assumed) + 1, index),
            CsvHeaderValidator.isDistinct(rows.get(index), dataRows(rows, index)));
  }

  /** Returns true if a row has only names, and if the rows below fit, apart from a footer. */
  private static boolean beginsTable(List<CsvRowReader.Row> rows, int index) {
    CsvRowReader.Row header = rows.get(index);
    if (header.cells().stream().anyMatch(CsvHeaderValidator::isValue)
        || !Collections.disjoint(names(header), rows.get(index + 1).cells())
        || !fits(rows.get(index + 1), header)) {
      return false;
    }
    List<CsvRowReader.Row> data = dataRows(rows, index);
    long regularRows = data.stream().filter(row -> fits(row, header)).count();
    return regularRows * 100 >= data.size() * (long) CsvSeparatorDetector.REGULAR_ROWS_PERCENT;
  }

  private static boolean resemblesHeader(
      List<CsvRowReader.Row> rows, int index, CsvRowReader.Row assumed) {
    CsvRowReader.Row header = rows.get(index);
    boolean hasGap = header.line() > rows.get(index - 1).line() + 1;
    if (!hasGap && mayContinueTable(rows, index, assumed)) {
      return false;
    }
    boolean isWide = header.nonBlankCount() > LABELLED_CELLS;
    boolean isDistinct = CsvHeaderValidator.isDistinct(header, dataRows(rows, index));
    return Stream.of(hasGap, isWide, isDistinct).filter(sign -> sign).count() >= 2;
  }

  /** Returns true if a row may belong to a narrow table that has the assumed header. */
  private static boolean mayContinueTable(
      List<CsvRowReader.Row> rows, int index, CsvRowReader.Row assumed) {
    CsvRowReader.Row row = rows.get(index);
    boolean hasOtherRowsBelow = !rows.stream().skip(index + 1L).allMatch(below -> fits(below, row));
    return CsvHeaderValidator.hasCommonName(assumed)
        || row.nonBlankCount() < 2L * medianCellCount(rows.subList(0, index))
        || (hasOtherRowsBelow && row.nonBlankCount() <= ACCIDENTAL_CELLS_MAX);
  }

  private static List<String> names(CsvRowReader.Row header) {
    return header.cells().stream().filter(cell -> !cell.isBlank()).toList();
  }

  private static int medianCellCount(List<CsvRowReader.Row> rows) {
    return rows.stream()
        .mapToInt(row -> row.cells().size())
        .sorted()
        .toArray()[(rows.size() - 1) / 2];
  }

  /** Returns the rows below a header, without the lines of free text. */
  private static List<CsvRowReader.Row> dataRows(List<CsvRowReader.Row> rows, int headerIndex) {
    return rows.stream().skip(headerIndex + 1L).filter(row -> row.cells().size() > 1).toList();
  }

  /** Returns true if a row has a cell for each name, and no value beyond the header. */
  static boolean fits(CsvRowReader.Row row, CsvRowReader.Row header) {
    return row.cells().size() >= header.nonBlankCount()
        && row.cells().stream().skip(header.cells().size()).allMatch(String::isBlank);
  }
}
