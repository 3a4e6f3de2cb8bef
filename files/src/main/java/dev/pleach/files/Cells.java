package dev.pleach.files;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.Json;
import java.util.Locale;
import java.util.Optional;

/**
 * The values in the cells of a table, which has text alone: numbers, true, false and null stand as
 * they are, lists and what else is no text as JSON, and nothing where there is no value.
 *
 * <p>A text that would be read as one of these, or that a spreadsheet would obey as a formula, has
 * an apostrophe before it, which is taken off again. Quotes do not tell texts from numbers, since
 * programs write them as they like.
 */
final class Cells {
  private static final char MARK = '\'';

  /** What begins a formula; the wide forms too, in East Asian versions. */
  private static final String FORMULA = "=+-@\t\r\uff1d\uff0b\uff0d\uff20";

  private Cells() {}

  /**
   * Returns what a cell says; empty if nothing stands there.
   *
   * @throws InvalidFileException if it is no date and has to be one
   */
  static Optional<Value> read(String cell, CsvColumn column, NumberStyle style) {
    if (cell.isBlank()) {
      return Optional.empty();
    }
    if (column.date().isPresent()) {
      return Optional.of(Dates.read(cell, column.date().get(), column.name()));
    }
    String unmarked = unmarked(cell);
    if (column.kind() == CsvColumn.Kind.TEXT || unmarked.length() < cell.length()) {
      return Optional.of(Value.of(unmarked));
    }
    boolean isMixed = column.kind() == CsvColumn.Kind.MIXED;
    String number = isMixed ? cell : NumberStyle.plain(cell);
    return Optional.of(
        word(cell)
            .filter(word -> !isMixed || cell.equals(cell.toLowerCase(Locale.ROOT)))
            .or(() -> json(cell))
            .or(() -> style.number(number))
            .orElse(Value.of(cell)));
  }

  /** Returns true of a cell that is no text where all others in its column are none either. */
  static boolean isValue(String cell) {
    return word(cell).isPresent()
        || NumberStyle.isNumber(NumberStyle.plain(cell))
        || json(cell).isPresent();
  }

  /** Returns true of a cell with digits that is neither marked as text nor JSON. */
  static boolean hasOpenDigits(String cell) {
    return cell.chars().anyMatch(sign -> sign >= '0' && sign <= '9')
        && cell.charAt(0) != MARK
        && !isJsonLike(cell);
  }

  private static String unmarked(String cell) {
    return cell.charAt(0) == MARK && needsMark(cell.substring(1)) ? cell.substring(1) : cell;
  }

  /** Spreadsheets write true and false in capitals. */
  private static Optional<Value> word(String cell) {
    return switch (cell.toLowerCase(Locale.ROOT)) {
      case "true" -> Optional.of(Value.of(true));
      case "false" -> Optional.of(Value.of(false));
      case "null" -> cell.equals("null") ? Optional.of(Value.NULL) : Optional.empty();
      default -> Optional.empty();
    };
  }

  private static Optional<Value> json(String cell) {
    try {
      return isJsonLike(cell) ? Optional.of(Json.parse(cell)) : Optional.empty();
    } catch (InvalidJsonException e) { // such as "[draft] hedges"
      return Optional.empty();
    }
  }

  private static boolean isJsonLike(String text) {
    return text.startsWith("{") || text.startsWith("[");
  }

  /** Returns the cell of a text. */
  static String write(String text) {
    return needsMark(text) ? MARK + text : text;
  }

  private static boolean needsMark(String text) {
    int from = 0;
    while (from < text.length() && text.charAt(from) == MARK) {
      from++;
    }
    String rest = text.substring(from).strip();
    return rest.isEmpty()
        || FORMULA.indexOf(text.charAt(from)) >= 0
        || isJsonLike(rest)
        || rest.startsWith(CsvRows.FENCE)
        || NumberStyle.isNumber(NumberStyle.plain(rest))
        || NumberStyle.isCode(rest)
        || word(rest).isPresent();
  }

  /** Returns the cell of a name, which only a formula could be mistaken for. */
  static String writeName(String name) {
    return isFormula(name) ? MARK + name : name;
  }

  static String readName(String cell) {
    return cell.startsWith("'") && isFormula(cell.substring(1)) ? cell.substring(1) : cell;
  }

  private static boolean isFormula(String text) {
    String rest = text.replaceFirst("^'+", "");
    return !rest.isEmpty() && FORMULA.indexOf(rest.charAt(0)) >= 0;
  }
}
