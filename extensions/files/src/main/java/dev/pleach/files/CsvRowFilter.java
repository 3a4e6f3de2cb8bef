package dev.pleach.files;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the rows of a CSV file that are not data: totals, a row of units, and repeated headers. A
 * doubtful row is imported. The notes report both the skipped rows and the doubtful rows.
 */
final class CsvRowFilter {
  private static final String TOTALS = "totals";
  private static final String UNITS = "units";
  private static final int LINES_PER_NOTE_MAX = 50;
  private static final Pattern UNIT =
      Pattern.compile(
          "(?iu)\\([^\\d].*\\)|\\[[^\\d\"\\[{].*\\]|(?:[kcdhmnµμg]?(?:[mglsvwj]|wh|pa|hz|bar|mol|cal)"
              + "[²³23]?|[kmgt]i?b|°[cf]?|deg ?[cf]?|[thd]|ha|min|sec|lbs?|oz|ft|in|mi|mph|rpm|ppm"
              + "|pcs|pieces|stk|stück|units?|einheit|unité|years|days|hours)\\.?");

  private final CsvLayout layout;
  private final TotalRowDetector totals;

  /** The content of each skipped line. */
  private final Map<Long, String> skipped = new LinkedHashMap<>();

  /** The suspected content of each doubtful line. */
  private final Map<Long, String> doubtful = new LinkedHashMap<>();

  CsvRowFilter(CsvLayout layout) {
    this.layout = layout;
    this.totals = new TotalRowDetector(layout.header().cells().size());
  }

  /** Inspects the next row. */
  void inspect(CsvRowReader.Row row) {
    List<Optional<Amount>> amounts =
        IntStream.range(0, layout.header().cells().size())
            .mapToObj(i -> Amount.parse(row.cell(i)))
            .toList();
    if (row.nonBlankCount() > 1 && row.cells().equals(layout.header().cells())) {
      skipped.put(row.line(), "the column names");
    } else if (!layout.sample().isEmpty() && row.line() == layout.sample().get(0).line()) {
      inspectUnits(row, amounts);
    }
    if (!isSkipped(row)) {
      totals.inspect(row, amounts);
    }
  }

  /** Decides which rows are totals. Must be called after the last row. */
  void finish() {
    totals.finish().forEach((line, isTotal) -> (isTotal ? skipped : doubtful).put(line, TOTALS));
  }

  /** Checks whether the first row has no numbers, and has text above a column of numbers. */
  private void inspectUnits(CsvRowReader.Row row, List<Optional<Amount>> amounts) {
    boolean hasTextAboveNumbers = false;
    boolean hasOnlyUnits = true;
    for (int i = 0; i < row.cells().size(); i++) {
      String cell = row.cell(i);
      if (!CellCodec.isPlaceholder(cell)) {
        String unit = cell.replaceFirst("^in ", "").replaceFirst("^(\\p{L}+|\\p{Sc})/.+", "$1");
        boolean mayBeName = cell.length() == 1 && !hasNumbersBelow(i);
        boolean isUnit = UNIT.matcher(unit).matches() || Amount.isUnit(unit);
        boolean isWord = !CellCodec.isNonStringValue(cell) && !CellCodec.hasUnescapedDigits(cell);
        hasTextAboveNumbers |= (isUnit || isWord) && hasNumbersBelow(i);
        hasOnlyUnits &= isUnit && !mayBeName;
      }
    }
    if (hasTextAboveNumbers && amounts.stream().allMatch(Optional::isEmpty)) {
      (hasOnlyUnits && amounts.size() > 1 ? skipped : doubtful).put(row.line(), UNITS);
    } else if (row.cells().stream().allMatch(cell -> cell.isBlank() || cell.equals("-"))) {
      doubtful.put(row.line(), UNITS); // a dash marks a column without a unit
    }
  }

  private boolean hasNumbersBelow(int column) {
    List<String> cells =
        layout.sample().stream()
            .skip(1)
            .map(row -> row.cell(column))
            .filter(cell -> !CellCodec.isPlaceholder(cell))
            .toList();
    return !cells.isEmpty() && cells.stream().allMatch(cell -> Amount.parse(cell).isPresent());
  }

  /** Returns true if an inspected row is not imported. */
  boolean isSkipped(CsvRowReader.Row row) {
    return skipped.containsKey(row.line());
  }

  /** Returns the notes. Must be called after {@link #finish}. */
  List<String> notes() {
    List<String> notes = new ArrayList<>();
    groupByContent(skipped)
        .forEach(
            (content, lines) ->
                notes.add(
                    "rows with %s are skipped: %s; %s imports every row"
                        .formatted(content, describe(lines), OptionNames.ALL_ROWS)));
    groupByContent(doubtful)
        .forEach(
            (content, lines) ->
                notes.add(
                    "rows that may contain %s instead of data are imported: %s; %s omits the rows"
                        .formatted(content, describe(lines), OptionNames.skipLines(join(lines)))));
    return notes;
  }

  private static Map<String, List<Long>> groupByContent(Map<Long, String> rows) {
    Map<String, List<Long>> groups = new LinkedHashMap<>();
    rows.forEach(
        (line, content) -> groups.computeIfAbsent(content, _ -> new ArrayList<>()).add(line));
    return groups;
  }

  private static String describe(List<Long> lines) {
    int more = lines.size() - LINES_PER_NOTE_MAX;
    return (lines.size() == 1 ? "line " : "lines ")
        + join(lines)
        + (more > 0 ? " and " + more + " more" : "");
  }

  private static String join(List<Long> lines) {
    return lines.stream()
        .limit(LINES_PER_NOTE_MAX)
        .map(String::valueOf)
        .collect(Collectors.joining(","));
  }
}
