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
 * How a table stands in its file, concluded from its first rows: what parts its cells, and where
 * below titles and empty rows the columns are named.
 */
record CsvLayout(char separator, CsvRows.Row header) {
  /** The row by which programs tell Excel the separator. */
  private static final String SEPARATOR_ROW = "sep=";

  /** The comma is last: names, texts and numbers have it too. */
  private static final char[] SEPARATORS = {'\t', ';', '|', ','};

  /** Of a table below titles, which may be lines of text, how many rows in a hundred are even. */
  private static final int EVEN_PERCENT = 75;

  /**
   * Concludes.
   *
   * @param beginning the first part of the text, whose last row may be cut off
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
                                .orElse(" has no row that names its columns")));
    if (options.headerLine().isEmpty()) {
      requireNames(what, header);
    }
    return new CsvLayout(separator, header);
  }

  private static Predicate<CsvRows.Row> notTitle(long width, boolean isFirstTold) {
    return row -> !isTitle(row, width) && !(isFirstTold && row.line() == 1);
  }

  /** A file without a header would lose its first row: numbers may be names, or that row. */
  private static void requireNames(String what, CsvRows.Row header) {
    List<String> cells = header.cells();
    Optional<String> number = cells.stream().filter(NumberStyle::isNumber).findFirst();
    if (number.isPresent() && cells.stream().noneMatch(Document.ID::equalsIgnoreCase)) {
      throw new InvalidFileException(
          ("%s: line %s is to name the columns, and has '%s'; say --header %s if that is a"
                  + " name, or name them by --columns a,b,c if the file does not")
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
      return rows; // cut off within quotes, or not CSV: whoever reads the whole will say so
    }
  }

  /** Returns the separator by which the table is longest. */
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
   * Returns how many rows there are from the first on that is as long as most are, and the next
   * too; 0 if they are no table of several columns.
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

  /** Returns the number of cells that most rows have. */
  private static int usualLength(List<CsvRows.Row> rows) {
    Map<Integer, Integer> counts = new HashMap<>();
    rows.forEach(row -> counts.merge(row.cells().size(), 1, Integer::sum));
    return counts.entrySet().stream()
        .max(Map.Entry.<Integer, Integer>comparingByValue().thenComparing(Map.Entry::getKey))
        .map(Map.Entry::getKey)
        .orElse(0);
  }

  /** Returns how many columns have something in them. */
  private static long width(List<CsvRows.Row> rows) {
    return IntStream.range(0, usualLength(rows))
        .filter(
            i ->
                rows.stream()
                    .anyMatch(row -> i < row.cells().size() && !row.cells().get(i).isBlank()))
        .count();
  }

  /**
   * True of a row with little in it beside the others, which begins at the left: a title, a date,
   * the names of groups. An index that has no name, as pandas writes one, leaves the first cell
   * empty.
   */
  private static boolean isTitle(CsvRows.Row row, long width) {
    return row.filled() * 2 <= width && !row.cells().get(0).isBlank();
  }
}
