package dev.pleach.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds out what the cells of each column are by looking at all of them: one postcode with a zero
 * in front makes a column text, one surname beside {@code True} makes that a name.
 */
final class ColumnKinds {
  private static final class Sight {
    private Optional<String> whyText = Optional.empty();
    private boolean hasTexts;

    /** Fewest decimals of a number that has some, and where it stands. */
    private int fewest = Integer.MAX_VALUE;

    private String fewestAt = "";

    /**
     * Most decimals of a number that ends with a zero, and where it stands; but for one that is
     * written so only to be no thousands.
     */
    private int mostBeforeZero;

    private String zeroAt = "";
  }

  private final List<CsvColumn> columns;
  private final boolean isDecimalTold;
  private final List<Sight> sights = new ArrayList<>();

  /**
   * Has seen nothing yet.
   *
   * @param isDecimalTold whether somebody has said how numbers are written, and so that there are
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
      return Optional.of(where + ", is not a number: all are text");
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
            ("%s, beside %s, would lose its zero as a number: all are text, as versions are"
                    + " (--decimal . if"
                    + " they are numbers)")
                .formatted(sight.zeroAt, sight.fewestAt))
        : Optional.empty();
  }

  /** Returns the columns with what they are. */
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

  /** Returns a sentence for each column that is text since one of its cells is. */
  List<String> notes() {
    return sights.stream().flatMap(sight -> sight.whyText.stream()).toList();
  }
}
