package dev.pleach.files;

/** Formats import options for messages, as a command-line flag and as a call of the builder. */
final class OptionNames {
  static final String ALL_ROWS = "--all-rows (Java: allRows())";
  static final String COLUMNS = "--columns a,b,c (Java: columns(names))";
  static final String DECIMAL = "--decimal . or --decimal , (Java: decimal('.') or decimal(','))";

  private OptionNames() {}

  static String text(String column) {
    return "--text '%s' (Java: text(\"%s\"))".formatted(column, column);
  }

  static String asDecimal(String field) {
    return "--as-decimal '%s' (Java: asDecimal(\"%s\"))".formatted(field, field);
  }

  static String header(long line) {
    return "--header %s (Java: header(%s))".formatted(line, line);
  }

  static String separator(char separator) {
    return separator == '\t'
        ? "--separator tab (Java: separator('\\t'))"
        : "--separator '%s' (Java: separator('%s'))".formatted(separator, separator);
  }

  static String skipLines(String lines) {
    return "--skip-lines %s (Java: skipLines(%s))".formatted(lines, lines);
  }

  static String array(String path) {
    return "--array '%s' (Java: array(\"%s\"))".formatted(path, path);
  }
}
