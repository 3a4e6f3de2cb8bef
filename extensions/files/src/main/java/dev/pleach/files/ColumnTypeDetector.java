package dev.pleach.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Infers the type of each CSV column from all of its cells. For example, one postcode with a
 * leading zero makes the entire column text, and one surname in a column makes {@code True} in that
 * column a name.
 */
final class ColumnTypeDetector {
  /** Matches the names of columns in which 1.10 differs from 1.1. */
  private static final Pattern VERSION_NAME =
      Pattern.compile(
          "(?iu)(?<!con|in|di)versi[oóãe]|(?<!\\p{L})(?:v|ver|rev|revision|release|build|firmware|section"
              + "|chapter|kapitel|clause|wbs|pos|code|sku|id|no|nr)\\.?$");

  private static final class ColumnStats {
    private Optional<String> textReason = Optional.empty();
    private boolean hasTexts;

    /** Whether the column has a cell such as 1.2.3. */
    private boolean hasDottedTexts;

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

    /** Whether a trailing zero is unusual for a version. Most version lists reach only x.10. */
    private boolean hasPaddedDecimals;

    private boolean hasUnevenDecimals() {
      return maxTrailingZeroDecimals > minDecimals;
    }

    private String describeUnevenDecimals() {
      return "%s, has a trailing zero, and %s, has fewer decimals"
          .formatted(trailingZeroLocation, minDecimalsLocation);
    }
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
    Map<List<String>, ColumnStats> byPath = new HashMap<>(); // Repeated columns have one type.
    columns.forEach(
        column -> columnStats.add(byPath.computeIfAbsent(column.path(), _ -> new ColumnStats())));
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
    stats.hasDottedTexts |=
        cell.indexOf('.') < cell.lastIndexOf('.')
            && Character.isDigit(cell.charAt(0))
            && !NumberStyle.isNumber(cell);
    stats.hasPaddedDecimals |= decimals > 1 && cell.endsWith("0") && !cell.endsWith(".10");
    return Optional.empty();
  }

  /**
   * Returns a column with its inferred type, and adds a note if the type is an assumption.
   *
   * @param isId whether the column provides the {@code _id}, so that 1.1 and 1.10 must stay
   *     distinct
   * @throws InvalidFileException if the column may contain either numbers or versions
   */
  CsvColumn column(String fileName, int index, boolean isId, List<String> notes) {
    CsvColumn column = columns.get(index);
    ColumnStats stats = columnStats.get(index);
    if (stats.textReason.isPresent() && !column.isDecimal()) {
      notes.add(stats.textReason.get());
      return column.withKind(CsvColumn.Kind.TEXT);
    }
    if (stats.hasUnevenDecimals() && !column.isDecimal()) {
      String cause = stats.describeUnevenDecimals();
      String asText = OptionNames.text(column.name());
      if (isId || stats.hasDottedTexts || VERSION_NAME.matcher(column.name()).find()) {
        notes.add(
            "%s: the whole column is text, like version numbers; for numbers use %s"
                .formatted(cause, OptionNames.DECIMAL));
        return column.withKind(CsvColumn.Kind.TEXT);
      }
      if (!stats.hasPaddedDecimals) {
        throw new InvalidFileException(
            "%s: %s, so the column may contain numbers or versions; use %s for numbers, or %s for versions"
                .formatted(fileName, cause, OptionNames.DECIMAL, asText));
      }
      notes.add(
          "%s: the column is imported as numbers; for versions use %s".formatted(cause, asText));
    }
    return stats.hasTexts && column.kind() == CsvColumn.Kind.VALUES
        ? column.withKind(CsvColumn.Kind.MIXED)
        : column;
  }
}
