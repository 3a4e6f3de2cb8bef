package dev.pleach.files;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The cell separator and the header row of a CSV file, detected from the first rows. The header may
 * be preceded by titles and empty rows.
 */
record CsvLayout(char separator, CsvRowReader.Row header) {
  /** The prefix of the first row by which programs declare the separator to Excel. */
  private static final String SEPARATOR_ROW = "sep=";

  /**
   * The candidate separators. The comma is last, because commas also occur in names, strings and
   * numbers.
   */
  private static final char[] SEPARATORS = {'\t', ';', '|', ','};

  /**
   * The percentage of rows that must have the usual number of cells in a table that is preceded by
   * titles. Titles may be lines of free text.
   */
  private static final int REGULAR_ROWS_PERCENT = 75;

  /**
   * Detects the layout.
   *
   * @param sample the first part of the file; its last row may be truncated
   */
  static CsvLayout of(String fileName, String sample, CsvOptions options) throws IOException {
    boolean hasSeparatorRow =
        sample.startsWith(SEPARATOR_ROW) && sample.length() > SEPARATOR_ROW.length();
    Optional<Character> declaredSeparator =
        hasSeparatorRow ? Optional.of(sample.charAt(SEPARATOR_ROW.length())) : Optional.empty();
    char separator =
        options.separator().or(() -> declaredSeparator).orElseGet(() -> separator(sample));
    if (!options.names().isEmpty()) {
      long line = options.headerLine().orElse(hasSeparatorRow ? 1L : 0L);
      return new CsvLayout(separator, new CsvRowReader.Row(line, options.names()));
    }
    List<CsvRowReader.Row> rows = rows(sample, separator);
    Predicate<CsvRowReader.Row> isHeader =
        options
            .headerLine()
            .<Predicate<CsvRowReader.Row>>map(line -> row -> row.line() == line)
            .orElseGet(() -> notTitle(width(rows), hasSeparatorRow));
    CsvRowReader.Row header =
        rows.stream()
            .filter(isHeader)
            .findFirst()
            .orElseThrow(
                () ->
                    new InvalidFileException(
                        fileName
                            + options
                                .headerLine()
                                .map(line -> " has no row that begins in line " + line)
                                .orElse(" has no header row")));
    if (options.headerLine().isEmpty()) {
      requireNames(fileName, header);
    }
    return new CsvLayout(separator, header);
  }

  private static Predicate<CsvRowReader.Row> notTitle(long width, boolean hasSeparatorRow) {
    return row -> !isTitle(row, width) && !(hasSeparatorRow && row.line() == 1);
  }

  /**
   * Throws if the detected header contains a number. Such a row may be a header or data, and a file
   * without a header would lose its first row.
   */
  private static void requireNames(String fileName, CsvRowReader.Row header) {
    List<String> cells = header.cells();
    Optional<String> number = cells.stream().filter(NumberStyle::isNumber).findFirst();
    if (number.isPresent() && cells.stream().noneMatch(Document.ID::equalsIgnoreCase)) {
      throw new InvalidFileException(
          ("%s: line %s should be the header, but contains '%s'; use --header %s if that"
                  + " is a column name, or --columns a,b,c if the file has no header")
              .formatted(fileName, header.line(), number.get(), header.line()));
    }
  }

  private static List<CsvRowReader.Row> rows(String text, char separator) {
    List<CsvRowReader.Row> rows = new ArrayList<>();
    try (CsvRowReader all = new CsvRowReader("", new StringReader(text), separator)) {
      for (Optional<CsvRowReader.Row> row = all.next(); row.isPresent(); row = all.next()) {
        rows.add(row.get());
      }
      return rows;
    } catch (IOException | InvalidFileException e) {
      return rows; // truncated inside quotes, or not CSV; the full read reports it
    }
  }

  /** Returns the separator that yields the longest table. */
  private static char separator(String text) {
    char best = ',';
    int longest = 0;
    for (char separator : SEPARATORS) {
      int length = tableLength(rows(text, separator));
      if (length > longest) {
        best = separator;
        longest = length;
      }
    }
    return best;
  }

  /**
   * Returns the number of rows in the table, or 0 if the rows do not form a table with several
   * columns. The table starts at the first of two consecutive rows that have the most common number
   * of cells.
   */
  private static int tableLength(List<CsvRowReader.Row> rows) {
    int width = mostCommonCellCount(rows);
    int[] lengths = rows.stream().mapToInt(row -> row.cells().size()).toArray();
    int first = 0;
    while (first < lengths.length
        && (lengths[first] != width || first + 1 < lengths.length && lengths[first + 1] != width)) {
      first++;
    }
    int length = lengths.length - first;
    long regularRows =
        Arrays.stream(lengths, first, lengths.length)
            .filter(cellCount -> cellCount == width)
            .count();
    boolean isTable = first == 0 || regularRows * 100 >= length * REGULAR_ROWS_PERCENT;
    return width > 1 && isTable ? length : 0;
  }

  /** Returns the most common number of cells per row. */
  private static int mostCommonCellCount(List<CsvRowReader.Row> rows) {
    Map<Integer, Integer> counts = new HashMap<>();
    rows.forEach(row -> counts.merge(row.cells().size(), 1, Integer::sum));
    return counts.entrySet().stream()
        .max(Map.Entry.<Integer, Integer>comparingByValue().thenComparing(Map.Entry::getKey))
        .map(Map.Entry::getKey)
        .orElse(0);
  }

  /** Returns the number of columns that have a non-blank cell. */
  private static long width(List<CsvRowReader.Row> rows) {
    return IntStream.range(0, mostCommonCellCount(rows))
        .filter(
            i ->
                rows.stream()
                    .anyMatch(row -> i < row.cells().size() && !row.cells().get(i).isBlank()))
        .count();
  }

  /**
   * Returns true if a row looks like a title, a date or a row of group names: at most half of its
   * cells are filled, including the first. A header with an unnamed index column, as pandas writes
   * it, has an empty first cell and is not a title.
   */
  private static boolean isTitle(CsvRowReader.Row row, long width) {
    return row.nonBlankCount() * 2 <= width && !row.cells().get(0).isBlank();
  }
}
