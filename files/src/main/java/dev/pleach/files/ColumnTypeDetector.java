package dev.pleach.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Infers the type of each CSV column from all of its cells. For example, one postcode with a
 * leading zero makes the entire column text, and one surname in a column makes {@code True} in that
 * column a name.
 */
final class ColumnTypeDetector {
  private static final class ColumnStats {
    private Optional<String> textReason = Optional.empty();
    private boolean hasTexts;

    /**
     * The smallest number of decimal places among the numbers that have decimals. The next field is
     * the location of that number.
     */
    private int minDecimals = Integer.MAX_VALUE;

    private String minDecimalsLocation = "";

    /**
     * The largest number of decimal places among the numbers that end with a zero. The next field
     * is the location of that number. A zero that was added only to distinguish decimals from a
     * thousands group is ignored.
     */
    private int maxTrailingZeroDecimals;

    private String trailingZeroLocation = "";
  }

  private final List<CsvColumn> columns;
  private final boolean isDecimalSpecified;
  private final List<ColumnStats> columnStats = new ArrayList<>();

  /**
   * Creates a detector that has not seen any rows.
   *
   * @param isDecimalSpecified whether the user specified the decimal separator, which implies that
   *     the file contains numbers
   */
  ColumnTypeDetector(List<CsvColumn> columns, boolean isDecimalSpecified) {
    this.columns = columns;
    this.isDecimalSpecified = isDecimalSpecified;
    columns.forEach(column -> columnStats.add(new ColumnStats()));
  }

  void inspect(CsvRowReader.Row row) {
    for (int i = 0; i < Math.min(columns.size(), row.cells().size()); i++) {
      String cell = row.cells().get(i);
      if (cell.isBlank() || columns.get(i).kind() == CsvColumn.Kind.TEXT) {
        continue;
      }
      ColumnStats stats = columnStats.get(i);
      stats.hasTexts |= !CellCodec.isNonStringValue(cell);
      if (stats.textReason.isEmpty()) {
        String location =
            "'" + cell + "' in line " + row.line() + ", '" + columns.get(i).name() + "'";
        stats.textReason = findTextReason(stats, cell, location);
      }
    }
  }

  private Optional<String> findTextReason(ColumnStats stats, String cell, String location) {
    if (NumberStyle.isCode(cell)) {
      return Optional.of(location + ", is not a number: the whole column is text");
    }
    int decimals = isDecimalSpecified ? 0 : NumberStyle.decimals(cell);
    if (decimals > 0 && decimals < stats.minDecimals) {
      stats.minDecimals = decimals;
      stats.minDecimalsLocation = location;
    }
    boolean isPaddedToDisambiguate = NumberStyle.isAmbiguous(cell.substring(0, cell.length() - 1));
    if (cell.endsWith("0") && !isPaddedToDisambiguate && decimals > stats.maxTrailingZeroDecimals) {
      stats.maxTrailingZeroDecimals = decimals;
      stats.trailingZeroLocation = location;
    }
    return stats.maxTrailingZeroDecimals > stats.minDecimals
        ? Optional.of(
            ("%s, would lose its trailing zero as a number, and %s, has fewer decimals: the"
                    + " whole column is text, like version numbers (use --decimal . if they are"
                    + " numbers)")
                .formatted(stats.trailingZeroLocation, stats.minDecimalsLocation))
        : Optional.empty();
  }

  /** Returns the columns with their inferred types. */
  List<CsvColumn> columns() {
    List<CsvColumn> found = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      CsvColumn column = columns.get(i);
      ColumnStats stats = columnStats.get(i);
      found.add(
          stats.textReason.isPresent()
              ? column.withKind(CsvColumn.Kind.TEXT)
              : stats.hasTexts && column.kind() == CsvColumn.Kind.VALUES
                  ? column.withKind(CsvColumn.Kind.MIXED)
                  : column);
    }
    return found;
  }

  /** Returns a note for each column that became text because of one of its cells. */
  List<String> notes() {
    return columnStats.stream().flatMap(stats -> stats.textReason.stream()).toList();
  }
}
