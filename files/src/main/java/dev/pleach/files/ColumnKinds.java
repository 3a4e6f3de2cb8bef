package dev.pleach.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Infers the type of each CSV column from all of its cells. For example, one postcode with a
 * leading zero makes the entire column text, and one surname in a column makes {@code True} in that
 * column a name.
 */
final class ColumnKinds {
  private static final class Sight {
    private Optional<String> whyText = Optional.empty();
    private boolean hasTexts;

    /**
     * The smallest number of decimal places among the numbers that have decimals. The next field is
     * the location of that number.
     */
    private int fewest = Integer.MAX_VALUE;

    private String fewestAt = "";

    /**
     * The largest number of decimal places among the numbers that end with a zero. The next field
     * is the location of that number. A zero that was added only to distinguish decimals from a
     * thousands group is ignored.
     */
    private int mostBeforeZero;

    private String zeroAt = "";
  }

  private final List<CsvColumn> columns;
  private final boolean isDecimalTold;
  private final List<Sight> sights = new ArrayList<>();

  /**
   * Creates a detector that has not seen any rows.
   *
   * @param isDecimalTold whether the user specified the decimal separator, which implies that the
   *     file contains numbers
   */
  ColumnKinds(List<CsvColumn> columns, boolean isDecimalTold) {
    this.columns = columns;
    this.isDecimalTold = isDecimalTold;
    columns.forEach(column -> sights.add(new Sight()));
  }

  void see(CsvRows.Row row) {
    for (int i = 0; i < Math.min(columns.size(), row.cells().size()); i++) {
      String cell = row.cells().get(i);
      if (cell.isBlank() || columns.get(i).kind() == CsvColumn.Kind.TEXT) {
        continue;
      }
      Sight sight = sights.get(i);
      sight.hasTexts |= !Cells.isValue(cell);
      if (sight.whyText.isEmpty()) {
        String where = "'" + cell + "' in line " + row.line() + ", '" + columns.get(i).name() + "'";
        sight.whyText = whyText(sight, cell, where);
      }
    }
  }

  private Optional<String> whyText(Sight sight, String cell, String where) {
    if (NumberStyle.isCode(cell)) {
      return Optional.of(where + ", is not a number: the whole column is text");
    }
    int decimals = isDecimalTold ? 0 : NumberStyle.decimals(cell);
    if (decimals > 0 && decimals < sight.fewest) {
      sight.fewest = decimals;
      sight.fewestAt = where;
    }
    boolean isWrittenLonger = NumberStyle.isDoubtful(cell.substring(0, cell.length() - 1));
    if (cell.endsWith("0") && !isWrittenLonger && decimals > sight.mostBeforeZero) {
      sight.mostBeforeZero = decimals;
      sight.zeroAt = where;
    }
    return sight.mostBeforeZero > sight.fewest
        ? Optional.of(
            ("%s, would lose its trailing zero as a number, and %s, has fewer decimals: the"
                    + " whole column is text, like version numbers (use --decimal . if they are"
                    + " numbers)")
                .formatted(sight.zeroAt, sight.fewestAt))
        : Optional.empty();
  }

  /** Returns the columns with their inferred types. */
  List<CsvColumn> columns() {
    List<CsvColumn> found = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      CsvColumn column = columns.get(i);
      Sight sight = sights.get(i);
      found.add(
          sight.whyText.isPresent()
              ? column.as(CsvColumn.Kind.TEXT)
              : sight.hasTexts && column.kind() == CsvColumn.Kind.VALUES
                  ? column.as(CsvColumn.Kind.MIXED)
                  : column);
    }
    return found;
  }

  /** Returns a note for each column that became text because of one of its cells. */
  List<String> notes() {
    return sights.stream().flatMap(sight -> sight.whyText.stream()).toList();
  }
}
