package dev.pleach.files;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reads documents from a CSV file, one document for each row after the header. */
final class CsvFile implements DocumentSource {
  /** The number of leading characters from which the file's layout is detected. */
  private static final int BEGINNING_CHARS = 1 << 16;

  private final DocumentFile file;
  private final CsvOptions options;
  private Optional<Table> known = Optional.empty();

  /** The properties of the file that the first complete pass detects. */
  private record Table(CsvLayout layout, List<CsvColumn> columns, NumberStyle style) {}

  CsvFile(DocumentFile file, CsvOptions options) {
    this.file = file;
    this.options = options;
  }

  @Override
  public List<String> check() throws IOException {
    CsvLayout layout = CsvLayout.of(file.name(), beginning(), options);
    List<CsvColumn> columns = CsvColumn.of(file.name(), layout.header(), options);
    Styles styles = new Styles(columns, layout.separator() == ',');
    ColumnKinds kinds = new ColumnKinds(columns, options.decimal().isPresent());
    MixedColumns mixed = new MixedColumns(options.style());
    rows(
        layout,
        row -> {
          styles.see(row);
          kinds.see(row);
          mixed.see(row);
        });
    NumberStyle style = options.style().orElseGet(() -> styles.style(file.name()));
    known = Optional.of(new Table(layout, kinds.columns(), style));
    List<String> notes = new ArrayList<>();
    if (layout.header().line() > 1 && options.headerLine().isEmpty()) {
      notes.add(
          ("line %s is used as the header, and the lines above it are skipped (use"
                  + " --header LINE to choose another): %s")
              .formatted(layout.header().line(), CsvColumn.names(columns)));
    }
    String renamed =
        columns.stream()
            .filter(CsvColumn::isRenamed)
            .map(column -> "'" + column.name() + "' is renamed to '" + column.field() + "'")
            .collect(Collectors.joining(", "));
    if (!renamed.isEmpty()) {
      notes.add("some column names are not valid field names, so " + renamed);
    }
    notes.addAll(kinds.notes());
    notes.addAll(mixed.notes(kinds.columns()));
    if (options.decimal().isEmpty()) {
      notes.addAll(styles.notes(style));
    }
    return notes;
  }

  private String beginning() throws IOException {
    try (Reader in = file.open()) {
      char[] chars = new char[BEGINNING_CHARS];
      int length = 0;
      int read = 0;
      while (read >= 0 && length < chars.length) {
        length += read;
        read = in.read(chars, length, chars.length - length);
      }
      return new String(chars, 0, length);
    }
  }

  private void rows(CsvLayout layout, Consumer<CsvRows.Row> taker) throws IOException {
    try (CsvRows rows = new CsvRows(file.name(), file.open(), layout.separator())) {
      for (Optional<CsvRows.Row> row = rows.next(); row.isPresent(); row = rows.next()) {
        if (row.get().line() > layout.header().line()) {
          taker.accept(row.get());
        }
      }
    }
  }

  /** Detects the one number style in which all numbers of the file can be parsed. */
  private static final class Styles {
    private final List<CsvColumn> columns;
    private final boolean isCommaSeparated;
    private final Map<NumberStyle, String> shown = new EnumMap<>(NumberStyle.class);
    private Optional<String> doubtful = Optional.empty();

    Styles(List<CsvColumn> columns, boolean isCommaSeparated) {
      this.columns = columns;
      this.isCommaSeparated = isCommaSeparated;
    }

    void see(CsvRows.Row row) {
      for (int i = 0; i < Math.min(columns.size(), row.cells().size()); i++) {
        String cell = NumberStyle.plain(row.cells().get(i));
        if (columns.get(i).kind() == CsvColumn.Kind.TEXT || !NumberStyle.isStyled(cell)) {
          continue;
        }
        boolean isDoubtful = NumberStyle.isDoubtful(cell);
        Optional<NumberStyle> style =
            isDoubtful && isCommaSeparated && cell.indexOf(',') < 0
                ? Optional.of(NumberStyle.POINT) // the usual output of programs
                : isDoubtful ? Optional.empty() : NumberStyle.shownBy(cell);
        String column = columns.get(i).name();
        if (style.isPresent()) {
          shown.computeIfAbsent(style.get(), any -> where(cell, row, column));
        } else if (doubtful.isEmpty()) {
          doubtful = Optional.of(where(cell, row, column));
        }
      }
    }

    private static String where(String cell, CsvRows.Row row, String column) {
      return "'" + cell + "' in line " + row.line() + ", '" + column + "'";
    }

    private String example(NumberStyle style) {
      return shown.getOrDefault(style, "");
    }

    List<String> notes(NumberStyle style) {
      List<String> notes = new ArrayList<>();
      if (style == NumberStyle.COMMA) {
        notes.add("numbers have a decimal comma, such as " + example(style) + " (--decimal)");
      }
      doubtful.ifPresent(where -> notes.add(where + ", is read as thousands (--text COLUMN)"));
      return notes;
    }

    NumberStyle style(String what) {
      boolean isComma = shown.containsKey(NumberStyle.COMMA);
      boolean isPoint = shown.containsKey(NumberStyle.POINT);
      if (isComma && isPoint) {
        throw ask(
            "%s has numbers with both decimal separators, %s, and %s"
                .formatted(what, example(NumberStyle.POINT), example(NumberStyle.COMMA)));
      }
      if (doubtful.isPresent() && !isComma && !isPoint) {
        throw ask(what + ": " + doubtful.get() + ", could have either thousands or decimals");
      }
      return isComma ? NumberStyle.COMMA : NumberStyle.POINT;
    }

    private static InvalidFileException ask(String doubt) {
      return new InvalidFileException(
          doubt
              + "; specify the decimal separator with --decimal . or --decimal , and the"
              + " columns that are text with --text COLUMN");
    }
  }

  @Override
  public String field(String name) {
    return known
        .flatMap(table -> CsvColumn.find(table.columns(), name))
        .map(CsvColumn::field)
        .orElse(name);
  }

  @Override
  public void read(Taker taker) throws IOException {
    Table table =
        known.orElseThrow(() -> new IllegalStateException("the file has not been checked"));
    rows(
        table.layout(),
        row -> {
          Document document;
          try {
            document = document(table, row);
          } catch (IllegalArgumentException | InvalidFileException e) {
            taker.refused(row.line(), String.valueOf(e.getMessage()));
            return;
          }
          taker.document(row.line(), document);
        });
  }

  private static Document document(Table table, CsvRows.Row row) {
    Map<String, Object> fields = new LinkedHashMap<>();
    List<CsvColumn> columns = table.columns();
    for (int i = 0; i < row.cells().size(); i++) {
      String cell = row.cells().get(i);
      if (i >= columns.size()) {
        if (!cell.isBlank()) {
          throw new InvalidFileException(
              "the row has more cells than there are columns; a cell that contains a"
                  + " separator must be in quotes");
        }
        continue;
      }
      CsvColumn column = columns.get(i);
      Optional<Value> value = Cells.read(cell, column, table.style());
      if (value.isPresent()) {
        put(fields, column.path(), value.get(), column.name());
      } else if (column.path().equals(List.of(Document.ID))) {
        throw new InvalidFileException("the row has no _id, although the file has an _id column");
      }
    }
    return Document.of(fields);
  }

  @SuppressWarnings("unchecked") // all nested maps are created by this method
  private static void put(Map<String, Object> fields, List<String> path, Value value, String name) {
    Map<String, Object> at = fields;
    for (String part : path.subList(0, path.size() - 1)) {
      Object below = at.computeIfAbsent(part, any -> new LinkedHashMap<String, Object>());
      if (!(below instanceof Map)) {
        throw new InvalidFileException(
            "'" + name + "' is a field of '" + part + "', which has a value of its own");
      }
      at = (Map<String, Object>) below;
    }
    if (at.putIfAbsent(path.get(path.size() - 1), value) != null) {
      throw new InvalidFileException("'" + name + "' has both a value and nested fields");
    }
  }
}
