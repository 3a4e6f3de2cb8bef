package dev.pleach.files;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Distinguishes a narrow table from a {@link CsvPreamble}. Both may precede a wider table.
 * Ambiguous rows count as a table, because an import reports each row that is too wide, but does
 * not report each row of a preamble.
 */
final class NarrowTableDetector {
  /** Matches a label such as "Account: 12", with a narrow or wide colon, or a line of dashes. */
  private static final Pattern LABEL = Pattern.compile("\\p{L} ?:(?:\\s|$)|\uff1a|^[-=*#_ ]{4}");

  /** The number of values that form a column. A preamble often has two dates. */
  private static final int COLUMN_VALUES_MIN = 3;

  /** The percentage of rows that must be data if the header resembles a label. */
  private static final int DATA_BELOW_LABEL_PERCENT = 90;

  private NarrowTableDetector() {}

  /**
   * Returns true if the rows may be data below the header.
   *
   * @param precedesDistinctHeader whether the header of the wider table is {@linkplain
   *     CsvHeaderValidator#isDistinct distinct} from its rows
   */
  static boolean mayBeTable(
      CsvRowReader.Row header, List<CsvRowReader.Row> below, boolean precedesDistinctHeader) {
    // A repeated line is no further evidence of a table.
    List<CsvRowReader.Row> rows =
        below.stream()
            .filter(row -> !row.cells().equals(header.cells()))
            .map(row -> new CsvRowReader.Row(0, row.cells()))
            .distinct()
            .toList();
    if (rows.isEmpty()) {
      return false;
    }
    // The lines of a preamble begin with words, so values in the first column are data.
    if (CsvHeaderValidator.hasCommonName(header)
        || CsvHeaderValidator.countValuesOfOneType(rows, 0) >= COLUMN_VALUES_MIN) {
      return true;
    }
    List<CsvRowReader.Row> data = rows.stream().filter(row -> isData(row, header)).toList();
    if (hasColumnOfOneType(header, data)) {
      return true;
    }
    if (header.cells().stream().anyMatch(CsvHeaderValidator::hasValueType)) {
      return false;
    }
    if (resemblesLabel(header)) {
      return data.size() > 1 && data.size() * 100 >= rows.size() * DATA_BELOW_LABEL_PERCENT;
    }
    return !precedesDistinctHeader || data.size() * 2 >= rows.size();
  }

  private static boolean hasColumnOfOneType(CsvRowReader.Row header, List<CsvRowReader.Row> data) {
    return IntStream.range(0, header.cells().size())
        .mapToLong(column -> CsvHeaderValidator.countValuesOfOneType(data, column))
        .anyMatch(count -> count >= COLUMN_VALUES_MIN && count * 2 > data.size());
  }

  private static boolean isData(CsvRowReader.Row row, CsvRowReader.Row header) {
    return CsvHeaderValidator.hasValueType(row.cell(0))
        || (CsvPreamble.fits(row, header) && !hasLabel(row));
  }

  /** Returns true if a header has a label. The names of several columns may end with a colon. */
  private static boolean resemblesLabel(CsvRowReader.Row header) {
    return header.cells().stream()
        .map(cell -> header.cells().size() > 1 ? cell.replaceFirst("[:\uff1a]\\s*$", "") : cell)
        .anyMatch(LABEL.asPredicate());
  }

  /** Returns true if a row is a line with a label, or has a cell with a label before a value. */
  private static boolean hasLabel(CsvRowReader.Row row) {
    String first = row.cell(0).strip();
    return row.cells().size() == 1
        ? LABEL.matcher(first).find()
        : first.endsWith(":") || first.endsWith("\uff1a");
  }
}
