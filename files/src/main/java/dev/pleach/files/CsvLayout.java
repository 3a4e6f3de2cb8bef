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
record CsvLayout(char separator, CsvRows.Row header) {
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
  private static final int EVEN_PERCENT = 75;

  /**
   * Detects the layout.
   *
   * @param beginning the first part of the file; its last row may be truncated
   */
  static CsvLayout of(String what, String beginning, CsvOptions options) throws IOException {
    boolean isTold =
        beginning.startsWith(SEPARATOR_ROW) && beginning.length() > SEPARATOR_ROW.length();
    Optional<Character> told =
        isTold ? Optional.of(beginning.charAt(SEPARATOR_ROW.length())) : Optional.empty();
    char separator = options.separator().or(() -> told).orElseGet(() -> separator(beginning));
    if (!options.names().isEmpty()) {
      long line = options.headerLine().orElse(isTold ? 1L : 0L);
      return new CsvLayout(separator, new CsvRows.Row(line, options.names()));
    }
    List<CsvRows.Row> rows = rows(beginning, separator);
    Predicate<CsvRows.Row> isHeader =
        options
            .headerLine()
            .<Predicate<CsvRows.Row>>map(line -> row -> row.line() == line)
            .orElseGet(() -> notTitle(width(rows), isTold));
    CsvRows.Row header =
        rows.stream()
            .filter(isHeader)
            .findFirst()
            .orElseThrow(
                () ->
                    new InvalidFileException(
                        what
                            + options
                                .headerLine()
                                .map(line -> " has no row that begins in line " + line)
                                .orElse(" has no header row")));
    if (options.headerLine().isEmpty()) {
      requireNames(what, header);
    }
    return new CsvLayout(separator, header);
  }

  private static Predicate<CsvRows.Row> notTitle(long width, boolean isFirstTold) {
    return row -> !isTitle(row, width) && !(isFirstTold && row.line() == 1);
  }

  /**
   * Throws if the detected header contains a number. Such a row may be a header or data, and a file
   * without a header would lose its first row.
   */
  private static void requireNames(String what, CsvRows.Row header) {
    List<String> cells = header.cells();
    Optional<String> number = cells.stream().filter(NumberStyle::isNumber).findFirst();
    if (number.isPresent() && cells.stream().noneMatch(Document.ID::equalsIgnoreCase)) {
      throw new InvalidFileException(
          ("%s: line %s should be the header, but contains '%s'; use --header %s if that"
                  + " is a column name, or --columns a,b,c if the file has no header")
              .formatted(what, header.line(), number.get(), header.line()));
    }
  }

  private static List<CsvRows.Row> rows(String text, char separator) {
    List<CsvRows.Row> rows = new ArrayList<>();
    try (CsvRows all = new CsvRows("", new StringReader(text), separator)) {
      for (Optional<CsvRows.Row> row = all.next(); row.isPresent(); row = all.next()) {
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
  private static int tableLength(List<CsvRows.Row> rows) {
    int width = usualLength(rows);
    int[] lengths = rows.stream().mapToInt(row -> row.cells().size()).toArray();
    int first = 0;
    while (first < lengths.length
        && (lengths[first] != width || first + 1 < lengths.length && lengths[first + 1] != width)) {
      first++;
    }
    int length = lengths.length - first;
    long even = Arrays.stream(lengths, first, lengths.length).filter(one -> one == width).count();
    boolean isTable = first == 0 || even * 100 >= length * EVEN_PERCENT;
    return width > 1 && isTable ? length : 0;
  }

  /** Returns the most common number of cells per row. */
  private static int usualLength(List<CsvRows.Row> rows) {
    Map<Integer, Integer> counts = new HashMap<>();
    rows.forEach(row -> counts.merge(row.cells().size(), 1, Integer::sum));
    return counts.entrySet().stream()
        .max(Map.Entry.<Integer, Integer>comparingByValue().thenComparing(Map.Entry::getKey))
        .map(Map.Entry::getKey)
        .orElse(0);
  }

  /** Returns the number of columns that have a non-blank cell. */
  private static long width(List<CsvRows.Row> rows) {
    return IntStream.range(0, usualLength(rows))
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
  private static boolean isTitle(CsvRows.Row row, long width) {
    return row.filled() * 2 <= width && !row.cells().get(0).isBlank();
  }
}
