package dev.pleach.files;

import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What somebody has said of a table; the rest is concluded from it.
 *
 * @param separator what parts the cells
 * @param decimal what begins the decimals of numbers
 * @param headerLine the line in which the columns are named, counted from 1
 * @param names of the columns, if the file does not name them or others are wanted; else none
 * @param texts columns that are text, whatever they look like: a name each, or several with commas
 * @param dates columns of dates, and how these are written
 */
record CsvOptions(
    Optional<Character> separator,
    Optional<Character> decimal,
    Optional<Long> headerLine,
    List<String> names,
    Set<String> texts,
    Map<String, DateTimeFormatter> dates) {
  /** Nothing said. */
  static final CsvOptions NONE =
      new CsvOptions(
          Optional.empty(), Optional.empty(), Optional.empty(), List.of(), Set.of(), Map.of());

  /** Copies the collections. */
  public CsvOptions {
    names = List.copyOf(names);
    texts = Set.copyOf(texts);
    dates = Map.copyOf(dates);
  }

  static char requireSeparator(char sign) {
    if ("\"'\r\n.".indexOf(sign) >= 0 || Character.isLetterOrDigit(sign)) {
      throw new InvalidFileException(
          "--separator takes one sign, such as ; or tab, got '" + sign + "'");
    }
    return sign;
  }

  static char requireDecimal(char sign) {
    if (sign != '.' && sign != ',') {
      throw new InvalidFileException("--decimal takes . or , and got '" + sign + "'");
    }
    return sign;
  }

  Optional<NumberStyle> style() {
    return decimal.map(sign -> sign == ',' ? NumberStyle.COMMA : NumberStyle.POINT);
  }
}
