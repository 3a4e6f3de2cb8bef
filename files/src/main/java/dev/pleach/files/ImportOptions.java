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

/** What is known of a file; the rest is concluded from it. Immutable. */
public final class ImportOptions {
  final Optional<DocumentForm> form;
  final Charset encoding;
  final Optional<String> id;
  final Existing existing;
  final CsvOptions csv;
  final ImportListener listener;

  private ImportOptions(Builder from) {
    form = from.form;
    encoding = from.encoding;
    id = from.id;
    existing = from.existing;
    csv =
        new CsvOptions(
            from.separator, from.decimal, from.header, from.columns, from.texts, from.dates);
    listener = from.listener;
  }

  /** Begins with nothing said. */
  public static Builder builder() {
    return new Builder();
  }

  /** Collects choices; throws {@link InvalidFileException} for one that cannot be used. */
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
    private final Map<String, DateTimeFormatter> dates = new HashMap<>();
    private ImportListener listener = new ImportListener() {};

    private Builder() {}

    /** Sets the form, if neither the name of the file nor its content show it. */
    public Builder format(DocumentForm given) {
      form = Optional.of(given);
      return this;
    }

    /** Sets the encoding of a file without a byte-order mark; UTF-8 otherwise. */
    public Builder encoding(Charset given) {
      encoding = given;
      return this;
    }

    /** Names the field whose value becomes the {@code _id}. */
    public Builder id(String field) {
      id = Optional.of(field);
      return this;
    }

    /** Says what becomes of documents that exist with other fields; refused otherwise. */
    public Builder existing(Existing given) {
      existing = given;
      return this;
    }

    /** CSV: sets the sign between cells. */
    public Builder separator(char sign) {
      separator = Optional.of(CsvOptions.requireSeparator(sign));
      return this;
    }

    /** CSV: sets the decimal sign, a point or a comma. */
    public Builder decimal(char sign) {
      decimal = Optional.of(CsvOptions.requireDecimal(sign));
      return this;
    }

    /** CSV: sets the line that names the columns, from 1. */
    public Builder header(long line) {
      header = Optional.of(line);
      return this;
    }

    /** CSV: names the columns, if the file does not. */
    public Builder columns(List<String> names) {
      columns = List.copyOf(names);
      return this;
    }

    /** CSV: adds a column that is text, even if it looks like numbers. */
    public Builder text(String column) {
      texts.add(column);
      return this;
    }

    /** CSV: adds a column of dates, written as a pattern of {@link DateTimeFormatter} says. */
    public Builder date(String column, String pattern) {
      dates.put(column, Dates.form(pattern));
      return this;
    }

    /** Sets who is told how it goes. */
    public Builder listener(ImportListener told) {
      listener = told;
      return this;
    }

    /** Returns the options. */
    public ImportOptions build() {
      return new ImportOptions(this);
    }
  }
}
