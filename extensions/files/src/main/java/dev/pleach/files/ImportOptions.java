package dev.pleach.files;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The options for importing a file. An import fails if a setting is not specified, and the file
 * does not show the setting. Immutable.
 */
public final class ImportOptions {
  final Optional<DocumentForm> form;
  final Charset encoding;
  final Optional<String> id;
  final Optional<String> array;
  final Existing existing;
  final Set<String> decimalFields;
  final CsvOptions csv;
  final ImportListener listener;

  private ImportOptions(Builder from) {
    form = from.form;
    encoding = from.encoding;
    id = from.id;
    array = from.array;
    existing = from.existing;
    decimalFields = Set.copyOf(from.decimalFields);
    csv =
        new CsvOptions(
            from.separator,
            from.decimal,
            from.header,
            from.columns,
            from.texts,
            decimalFields,
            from.dates,
            from.skippedLines,
            from.keepsAllRows);
    listener = from.listener;
  }

  /** Returns a builder in which nothing is specified. */
  public static Builder builder() {
    return new Builder();
  }

  /** Builds import options. The methods throw {@link InvalidFileException} for an invalid value. */
  public static final class Builder {
    private Optional<DocumentForm> form = Optional.empty();
    private Charset encoding = StandardCharsets.UTF_8;
    private Optional<String> id = Optional.empty();
    private Existing existing = Existing.REFUSE;
    private Optional<Character> separator = Optional.empty();
    private Optional<Character> decimal = Optional.empty();
    private Optional<Long> header = Optional.empty();
    private List<String> columns = List.of();
    private final Set<String> texts = new HashSet<>();
    private final Set<String> decimalFields = new HashSet<>();
    private final Map<String, DateTimeFormatter> dates = new HashMap<>();
    private final Set<Long> skippedLines = new HashSet<>();
    private boolean keepsAllRows;
    private Optional<String> array = Optional.empty();
    private ImportListener listener = new ImportListener() {};

    private Builder() {}

    /** Sets the file format, for a file whose name and content do not indicate the format. */
    public Builder format(DocumentForm given) {
      form = Optional.of(given);
      return this;
    }

    /** Sets the encoding of the file. The default is UTF-8. */
    public Builder encoding(Charset given) {
      encoding = given;
      return this;
    }

    /** Sets the field whose value becomes the {@code _id}. */
    public Builder id(String field) {
      id = Optional.of(field);
      return this;
    }

    /**
     * Sets the policy for documents that already exist with different fields. By default they are
     * rejected.
     */
    public Builder existing(Existing given) {
      existing = given;
      return this;
    }

    /** Sets the cell separator of a CSV file. */
    public Builder separator(char character) {
      separator = Optional.of(CsvOptions.requireSeparator(character));
      return this;
    }

    /** Sets the decimal separator of all columns of a CSV file, a point or a comma. */
    public Builder decimal(char character) {
      decimal = Optional.of(CsvOptions.requireDecimal(character));
      return this;
    }

    /** Sets the line number of the header of a CSV file, counted from 1. */
    public Builder header(long line) {
      header = Optional.of(line);
      return this;
    }

    /** Sets the column names for a CSV file that has no header. */
    public Builder columns(List<String> names) {
      columns = List.copyOf(names);
      return this;
    }

    /** Declares a CSV column as text, even if its cells look like numbers. */
    public Builder text(String column) {
      texts.add(column);
      return this;
    }

    /**
     * Imports the numbers of a CSV column or a JSON field as decimals, with their written digits. A
     * nested field has a dotted path without array indexes, such as {@code items.price}. The import
     * fails if a CSV file has no such column, or if no document of a JSON file has a number there.
     * The import also fails if the units of a CSV column differ, or if a cell has digits but is no
     * number. Other text is imported unchanged, and listed in a note.
     */
    public Builder asDecimal(String field) {
      decimalFields.add(field);
      return this;
    }

    /** Declares a CSV column as dates, written in the given {@link DateTimeFormatter} pattern. */
    public Builder date(String column, String pattern) {
      dates.put(column, DateParser.formatter(pattern));
      return this;
    }

    /**
     * Omits the CSV rows that begin on the given lines, counted from 1. The import fails if no row
     * below the header begins on one of the lines.
     */
    public Builder skipLines(long... lines) {
      for (long line : lines) {
        skippedLines.add(line);
      }
      return this;
    }

    /**
     * Imports CSV rows even if they look like totals, units or a repeated header. The rows that
     * {@link #skipLines} names are still omitted.
     */
    public Builder allRows() {
      keepsAllRows = true;
      return this;
    }

    /**
     * Sets the dotted path of the documents in a JSON file, such as {@code data.items}. The path
     * may continue into the elements of an array, as {@code rows.doc} does. The path {@code "."}
     * imports the outer object as one document.
     *
     * <p>A {@code *} matches every key of an object, so {@code users.*} imports records that are
     * keyed by their ids, as in an export of Firebase. The key becomes the {@code _id} of a record
     * that has none. The keys of several wildcards are joined with {@code /}. A record that is not
     * an object is stored in the field {@code value}.
     */
    public Builder array(String path) {
      array = Optional.of(path);
      return this;
    }

    /** Sets the listener that is notified of the import's progress. */
    public Builder listener(ImportListener importListener) {
      listener = importListener;
      return this;
    }

    /** Builds the options. */
    public ImportOptions build() {
      return new ImportOptions(this);
    }
  }
}
