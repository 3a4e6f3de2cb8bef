package dev.pleach.files;

import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The CSV settings that the user specified. The file must show the remaining settings.
 *
 * @param separator the cell separator
 * @param decimal the decimal separator
 * @param headerLine the line number of the header, counted from 1
 * @param names the column names, if the file has no header or other names are wanted; otherwise
 *     empty
 * @param texts the columns that are text regardless of their appearance; each entry is one name or
 *     a comma-separated list
 * @param decimalFields the columns whose numbers become decimals, in the same form
 * @param dates the date columns and their formats
 * @param skippedLines the lines on which the rows begin that are not imported
 * @param keepsAllRows whether totals, units and repeated headers are imported as data
 */
record CsvOptions(
    Optional<Character> separator,
    Optional<Character> decimal,
    Optional<Long> headerLine,
    List<String> names,
    Set<String> texts,
    Set<String> decimalFields,
    Map<String, DateTimeFormatter> dates,
    Set<Long> skippedLines,
    boolean keepsAllRows) {
  /** Copies the collections. */
  public CsvOptions {
    names = List.copyOf(names);
    texts = Set.copyOf(texts);
    decimalFields = Set.copyOf(decimalFields);
    dates = Map.copyOf(dates);
    skippedLines = Set.copyOf(skippedLines);
  }

  static char requireSeparator(char character) {
    if ("\"'\r\n.".indexOf(character) >= 0 || Character.isLetterOrDigit(character)) {
      throw new InvalidFileException(
          "--separator takes one character, such as ; or tab, got '" + character + "'");
    }
    return character;
  }

  static char requireDecimal(char character) {
    if (character != '.' && character != ',') {
      throw new InvalidFileException("--decimal takes . or , and got '" + character + "'");
    }
    return character;
  }

  Optional<NumberStyle> style() {
    return decimal.map(character -> character == ',' ? NumberStyle.COMMA : NumberStyle.POINT);
  }
}
