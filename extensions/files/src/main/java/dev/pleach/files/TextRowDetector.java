package dev.pleach.files;

import dev.pleach.files.CsvRowReader.Row;
import java.util.Optional;

/**
 * Finds a CSV row that may be a second header, a row of units or a footnote. Such a row has only
 * text, even in a column of numbers, and follows the header or an empty row. Not thread-safe.
 */
final class TextRowDetector {
  /** The number of numbers in each column. */
  private final long[] numbers;

  /** Whether a column has text in a row other than the first. */
  private final boolean[] hasText;

  private Optional<Row> first = Optional.empty();
  private Optional<Row> found = Optional.empty();

  TextRowDetector(int width) {
    numbers = new long[width];
    hasText = new boolean[width];
  }

  /** Inspects the next row, given the number in each column, or NaN for any other cell. */
  void inspect(Row row, double[] values) {
    if (found.isEmpty() && row.followsEmptyRow() && hasTextInNumericColumn(row)) {
      found = Optional.of(row);
    }
    for (int i = 0; i < values.length; i++) {
      if (!Double.isNaN(values[i])) {
        numbers[i]++;
      } else if (first.isPresent() && !CellCodec.isPlaceholder(row.cell(i))) {
        hasText[i] = true;
      }
    }
    first = first.or(() -> Optional.of(row));
  }

  /** Returns such a row, or empty if there is none. Must be called after the last row. */
  Optional<Row> finish() {
    return first.filter(this::hasTextInNumericColumn).or(() -> found);
  }

  private boolean hasTextInNumericColumn(Row row) {
    for (int i = 0; i < numbers.length; i++) {
      if (numbers[i] > 1 && !hasText[i] && !CellCodec.isPlaceholder(row.cell(i))) {
        return CsvHeaderValidator.hasOnlyNames(row);
      }
    }
    return false;
  }
}
