package dev.pleach.files;

import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/** Detects the cell separator of a CSV file from the first part of the file. */
final class CsvSeparatorDetector {
  /** Matches the start of R's {@code write.table} output, in which spaces separate quoted cells. */
  private static final Pattern SPACE_SEPARATED =
      Pattern.compile("(?:\"[^\"\\v]*\"\\R)?\"[^\"\\v]*\" [-\"\\w]");

  /**
   * The candidate separators besides the tab. The comma is last, because commas also occur in
   * names, strings and numbers.
   */
  private static final String VISIBLE_SEPARATORS = ";|,";

  private static final String SEPARATORS = "\t" + VISIBLE_SEPARATORS;

  /**
   * The percentage of rows that must have the usual number of cells in a table that is preceded by
   * titles. Titles may be lines of free text.
   */
  static final int REGULAR_ROWS_PERCENT = 75;

  /** Matches a tab that neither ends the line nor precedes another separator. */
  private static final Pattern TAB_BEFORE_CELL = Pattern.compile("\\t *+\"?+ *+[^\\t,;|]");

  private static final Pattern TAB_BEFORE_SEPARATOR = Pattern.compile("\\t *+\"?+ *+[,;|]");

  private CsvSeparatorDetector() {}

  /** Returns the separator that yields the longest table, or a comma if no separator does. */
  static char detect(String sample) {
    Optional<Character> longest = findLongestTable(sample, SEPARATORS);
    if (longest.equals(Optional.of('\t'))) {
      return findSeparatorAfterTabs(sample).orElse('\t');
    }
    return longest
        .or(() -> Optional.of(' ').filter(_ -> SPACE_SEPARATED.matcher(sample).lookingAt()))
        .or(
            () ->
                findWidestHeader(sample, VISIBLE_SEPARATORS + '\t')) // Tabs may only end the cells.
        .orElse(',');
  }

  /** Returns the number of rows that form a table with several columns, or 0. */
  static int tableLength(String sample, char separator) {
    List<CsvRowReader.Row> rows = CsvRowReader.readSample(sample, separator);
    int length = findTable(rows).size();
    // Some programs end only the header, or only the other rows, with a separator.
    return VISIBLE_SEPARATORS.indexOf(separator) < 0
        ? length
        : Math.max(
            length, findTable(rows.stream().map(row -> withoutBlankEnd(row)).toList()).size());
  }

  private static CsvRowReader.Row withoutBlankEnd(CsvRowReader.Row row) {
    int end = row.cells().size();
    while (end > 0 && row.cell(end - 1).isBlank()) {
      end--;
    }
    return new CsvRowReader.Row(row.line(), row.cells().subList(0, end));
  }

  /**
   * Returns the real separator if the tabs only end the cells. Banks append a tab to a cell, so
   * that spreadsheets do not convert the cell to a number or a date.
   */
  private static Optional<Character> findSeparatorAfterTabs(String sample) {
    List<CsvRowReader.Row> table = findTable(CsvRowReader.readSample(sample, '\t'));
    String firstLine = sample.lines().skip(table.get(0).line() - 1).findFirst().orElse("");
    if (TAB_BEFORE_CELL.matcher(firstLine).find()) {
      return Optional.empty();
    }
    // If the tabs only end the lines, the file may also be one column whose cells contain commas.
    boolean mayBeOneColumn = !TAB_BEFORE_SEPARATOR.matcher(firstLine).find();
    if (mayBeOneColumn && firstLine.contains(", ")) { // A space follows a comma in text.
      return Optional.empty();
    }
    return findLongestTable(sample, VISIBLE_SEPARATORS)
        .filter(other -> !mayBeOneColumn || tableLength(sample, other) >= table.size())
        .or(() -> findWidestHeader(sample, VISIBLE_SEPARATORS));
  }

  private static Optional<Character> findLongestTable(String sample, String separators) {
    return findBest(separators, separator -> tableLength(sample, separator));
  }

  /** Returns the separator that yields the widest header below a preamble. */
  private static Optional<Character> findWidestHeader(String sample, String separators) {
    return findBest(
        separators,
        separator -> {
          List<CsvRowReader.Row> rows = CsvRowReader.readSample(sample, separator);
          return rows.stream()
              .findFirst()
              .flatMap(first -> CsvPreamble.findHeader(rows, first))
              .map(header -> header.cells().stream().filter(cell -> isName(cell)).count())
              .orElse(0L);
        });
  }

  /** Returns false for a blank cell, and for the separators that end a line after a tab. */
  private static boolean isName(String cell) {
    return cell.strip().chars().anyMatch(c -> VISIBLE_SEPARATORS.indexOf(c) < 0);
  }

  /** Returns the first separator with the highest score, or empty if all scores are 0. */
  private static Optional<Character> findBest(String separators, ToLongFunction<Character> scorer) {
    Optional<Character> best = Optional.empty();
    long highest = 0;
    for (int i = 0; i < separators.length(); i++) {
      long score = scorer.applyAsLong(separators.charAt(i));
      if (score > highest) {
        best = Optional.of(separators.charAt(i));
        highest = score;
      }
    }
    return best;
  }

  /**
   * Returns the rows of the table, or an empty list if the rows do not form a table with several
   * columns. The table starts at the first of two consecutive rows that have the most common number
   * of cells.
   */
  private static List<CsvRowReader.Row> findTable(List<CsvRowReader.Row> rows) {
    int width = CsvRowReader.mostCommonCellCount(rows);
    int[] lengths = rows.stream().mapToInt(row -> row.cells().size()).toArray();
    int first = 0;
    while (first < lengths.length
        && (lengths[first] != width || first + 1 < lengths.length && lengths[first + 1] != width)) {
      first++;
    }
    List<CsvRowReader.Row> table = rows.subList(first, rows.size());
    long regularRows = table.stream().filter(row -> row.cells().size() == width).count();
    boolean isTable = first == 0 || regularRows * 100 >= table.size() * (long) REGULAR_ROWS_PERCENT;
    return width > 1 && isTable ? table : List.of();
  }
}
