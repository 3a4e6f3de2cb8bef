package dev.pleach.files;

import dev.pleach.files.CsvRowReader.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The first rows of a CSV file, parsed once with each possible separator. The sample locates the
 * header, and returns the separator of a line.
 */
final class CsvSample {
  /** The separator of a file with one column. U+FFFF is not a character, so no text contains it. */
  static final char NO_SEPARATOR = '\uffff';

  private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|', NO_SEPARATOR);
  private static final int ROWS_MAX = 200;
  private static final int CHARS_MAX = 1 << 20;

  private final InputFile file;
  private final Map<Character, List<Row>> rowsBySeparator = new LinkedHashMap<>();
  private final Map<Character, InvalidFileException> syntaxErrors = new LinkedHashMap<>();

  /** Reads the rows from a line on, with the known separator or else with all usual separators. */
  CsvSample(InputFile file, Optional<Character> known, long firstLine) throws IOException {
    this.file = file;
    for (char separator : known.map(List::of).orElse(SEPARATORS)) {
      rowsBySeparator.put(separator, read(separator, firstLine));
    }
  }

  private List<Row> read(char separator, long firstLine) throws IOException {
    List<Row> rows = new ArrayList<>();
    long chars = 0;
    try (CsvRowReader in = new CsvRowReader(file.name(), file.open(), separator)) {
      for (Optional<Row> row = in.next(); row.isPresent(); row = in.next()) {
        if (row.get().line() >= firstLine) {
          rows.add(row.get());
          chars += row.get().cells().stream().mapToLong(cell -> cell.length() + 1).sum();
        }
        if (rows.size() == ROWS_MAX || chars > CHARS_MAX) {
          break;
        }
      }
    } catch (InvalidFileException e) { // A wrong separator also causes a syntax error.
      syntaxErrors.put(separator, e);
    }
    return rows;
  }

  List<Row> rows(char separator) {
    return rowsBySeparator.getOrDefault(separator, List.of());
  }

  List<Row> below(char separator, long line) {
    return rows(separator).stream().filter(row -> row.line() > line).toList();
  }

  /**
   * Returns the header in a line, or throws {@link InvalidFileException} if no row begins there.
   */
  Row row(char separator, long line) {
    String problem = line == 0 ? " has no header row" : " has no row that begins in line " + line;
    return find(separator, line)
        .orElseThrow(
            () ->
                syntaxErrors.values().stream()
                    .findFirst()
                    .orElse(new InvalidFileException(file.name() + problem)));
  }

  private Optional<Row> find(char separator, long line) {
    return rows(separator).stream().filter(row -> row.line() == line).findFirst();
  }

  /**
   * Returns the first line that begins a table of several columns. Without such a table, returns
   * the first line, or 0 for an empty file.
   */
  long findHeaderLine() {
    return rowsBySeparator.keySet().stream()
        .flatMap(separator -> findTableStart(separator).stream())
        .map(Row::line)
        .min(Long::compare)
        .map(this::skipTitleWithSeparator)
        .orElseGet(this::firstLine);
  }

  private long firstLine() {
    return rowsBySeparator.values().stream()
        .flatMap(rows -> rows.stream().limit(1))
        .mapToLong(Row::line)
        .min()
        .orElse(0);
  }

  /** A title has one filled cell. The header that pandas writes for one column is ",name". */
  private Optional<Row> findTableStart(char separator) {
    List<Row> rows = rows(separator);
    IntPredicate continuesBelow =
        i ->
            i + 1 < rows.size()
                ? rows.get(i + 1).cells().size() > 1
                : rows.get(i).followsEmptyRow() || syntaxErrors.containsKey(separator);
    return IntStream.range(0, rows.size())
        .filter(i -> i == 0 || continuesBelow.test(i))
        .mapToObj(rows::get)
        .filter(row -> row.nonBlankCount() > 1 || (row.cells().size() == 2 && row.width() == 2))
        .findFirst();
  }

  /**
   * Skips a title such as "Plants, spring sale". Such a line has no table of its own, because an
   * empty row and the header of another table follow.
   */
  private long skipTitleWithSeparator(long line) {
    for (char separator : separatorsIn(line)) {
      List<Row> below = below(separator, line);
      Optional<Table> other = findOtherTable(separator, row(separator, line));
      if (other.isPresent()
          && other.get().header().followsEmptyRow()
          && !fitsBelow(separator, line, other.get().header())
          && CsvHeaderValidator.isHeader(other.get().header(), other.get().data())
          && below.stream().allMatch(row -> row.line() >= other.get().header().line())) {
        return other.get().header().line();
      }
    }
    return line;
  }

  private boolean fitsBelow(char separator, long line, Row row) {
    return rows(separator).contains(row)
        && row.nonBlankCount() <= row(separator, line).nonBlankCount();
  }

  /** A possible header, and the rows below. */
  record Table(Row header, List<Row> data) {}

  /**
   * Returns a possible table below a header. The first row of that table has only names. The row is
   * wider than the rows above, has another separator, or follows an empty row.
   */
  Optional<Table> findOtherTable(char separator, Row header) {
    List<Table> tables = new ArrayList<>();
    for (char other : rowsBySeparator.keySet()) {
      List<Row> rows = below(other, header.line());
      long widest = header.nonBlankCount();
      for (int i = 0; i < rows.size() - 1; i++) {
        Row row = rows.get(i);
        Table table = new Table(row, rows.subList(i + 1, rows.size()));
        boolean isMisfit =
            other == separator
                ? row.nonBlankCount() > widest
                : isSplitOnlyBy(table, separator, header);
        boolean mayBegin = isMisfit || (other == separator && row.followsEmptyRow());
        if (mayBegin
            && !row.cells().equals(header.cells())
            && CsvHeaderValidator.hasOnlyNames(row)
            && ((isMisfit && isSetApart(row, i, separator, header))
                || CsvHeaderValidator.hasNameAboveValues(row, table.data()))) {
          tables.add(table);
          break;
        }
        widest = Math.max(widest, row.nonBlankCount());
      }
    }
    return tables.stream()
        .min(
            Comparator.<Table>comparingLong(table -> table.header().line())
                .thenComparingLong(table -> -table.header().nonBlankCount()));
  }

  private boolean isSplitOnlyBy(Table table, char separator, Row header) {
    int cells = find(separator, table.header().line()).map(own -> own.cells().size()).orElse(0);
    return table.header().nonBlankCount() > Math.max(1, cells)
        && cells < header.cells().size()
        && table.data().get(0).cells().size() > 1;
  }

  /** A row that is only longer than the header is data, even directly below the header. */
  private boolean isSetApart(Row row, int index, char separator, Row header) {
    boolean isLongerRow = rows(separator).contains(row) && row.width() > header.cells().size();
    return row.followsEmptyRow() || (index == 0 && !isLongerRow);
  }

  /**
   * Returns the separator of a header.
   *
   * @throws InvalidFileException if the header and the rows below have several separators
   */
  char separatorOf(long line) {
    return choose(line, separatorsIn(line));
  }

  /** Returns the separator like {@link #separatorOf}, for columns that the user has named. */
  char separatorForColumns(int count) {
    if (count == 1 && rowsBySeparator.size() > 1) {
      return NO_SEPARATOR;
    }
    long line = separatorsIn(firstLine()).isEmpty() ? findHeaderLine() : firstLine();
    return choose(line, prefer(separatorsIn(line), one -> row(one, line).cells().size() == count));
  }

  private List<Character> separatorsIn(long line) {
    return rowsBySeparator.keySet().stream()
        .filter(one -> find(one, line).filter(row -> row.cells().size() > 1).isPresent())
        .toList();
  }

  private char choose(long line, List<Character> candidates) {
    // A character inside a quoted cell leaves a part of the quotes in the cells that it splits.
    List<Character> unquoted =
        prefer(candidates, one -> !String.join("", row(one, line).cells()).contains("\""));
    List<Character> possible =
        prefer(unquoted, one -> below(one, line).stream().anyMatch(row -> row.cells().size() > 1));
    if (possible.size() > 1) {
      throw new InvalidFileException(
          "%s: line %s has several possible separators; use %s"
              .formatted(
                  file.name(),
                  line,
                  possible.stream()
                      .map(OptionNames::separator)
                      .collect(Collectors.joining(" or "))));
    }
    if (possible.isEmpty()) {
      return rowsBySeparator.size() > 1 ? NO_SEPARATOR : rowsBySeparator.keySet().iterator().next();
    }
    return possible.get(0);
  }

  /** Returns the separators that pass a test, or all separators if none passes. */
  private static List<Character> prefer(List<Character> separators, Predicate<Character> test) {
    List<Character> passed = separators.stream().filter(test).toList();
    return passed.isEmpty() ? separators : passed;
  }
}
