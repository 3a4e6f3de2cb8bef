package dev.pleach.files;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Infers the type of one CSV column from all of its cells, and from no other column. For example,
 * one postcode with a leading zero makes the entire column text, and one surname makes {@code True}
 * in that column a name. Not thread-safe.
 */
final class ColumnTypeDetector {
  /** Matches the names of columns in which 1.10 differs from 1.1. */
  private static final Pattern VERSION_NAME =
      Pattern.compile(
          "(?iu)(?<!con|in|di)versi[oóãe]|(?<!\\p{L})(?:v|ver|rev|revision|release|build|firmware|section"
              + "|chapter|kapitel|clause|wbs|pos|code|sku|id|no|nr)\\.?$");

  /** Matches the only notation of an integer. Other numbers have several, such as 1.2 and 1.20. */
  private static final Pattern PLAIN_INTEGER = Pattern.compile("0|-?[1-9]\\d*");

  private final CsvColumn column;
  private final boolean isId;
  private final boolean hasAmounts;
  private final Optional<NumberStyle> specifiedStyle;
  private final NumberStyleDetector styles = new NumberStyleDetector();
  private final AmountColumnDetector amounts = new AmountColumnDetector();

  // The locations of the first cells of some kinds.
  private Optional<String> code = Optional.empty();
  private Optional<String> number = Optional.empty();
  private Optional<String> textWithDigits = Optional.empty();

  private boolean hasTexts;

  /** Whether the column has a cell such as 1.2.3. */
  private boolean hasDottedTexts;

  /** The smallest number of decimal places of a fraction, and the location of that fraction. */
  private int minDecimals = Integer.MAX_VALUE;

  private String minDecimalsLocation = "";

  /** The largest number of decimal places that end with a zero, and the location of the number. */
  private int maxTrailingZeroDecimals;

  private String trailingZeroLocation = "";

  /** Whether a trailing zero is unusual for a version. Most version lists reach only x.10. */
  private boolean hasPaddedDecimals;

  /**
   * Creates a detector that has not seen any cells.
   *
   * @param isId whether the column provides the {@code _id}, so that cells must stay distinct
   * @param isExport whether Pleach has written the file, in which an amount is a string
   */
  ColumnTypeDetector(
      CsvColumn column, boolean isId, boolean isExport, Optional<NumberStyle> specifiedStyle) {
    this.column = column;
    this.isId = isId;
    this.hasAmounts = !isId && (!isExport || column.isDecimal());
    this.specifiedStyle = specifiedStyle;
  }

  void inspect(String cell, long line) {
    if (column.kind() == CsvColumn.Kind.TEXT) {
      return;
    }
    if (hasAmounts) {
      amounts.inspect(cell, line);
    }
    if (cell.isBlank()) {
      return;
    }
    String normalized = NumberStyle.normalize(cell);
    boolean isNumber = NumberStyle.isNumber(normalized);
    boolean isValue = isNumber || CellCodec.isNonStringValue(cell);
    hasTexts |= !isValue;
    // An export writes an id such as a UUID as a JSON object.
    boolean isTextId =
        isId && isValue && !cell.startsWith("{") && !PLAIN_INTEGER.matcher(cell).matches();
    if (code.isEmpty() && (isTextId || NumberStyle.isCode(cell))) {
      code = Optional.of(CellList.locate(cell, line));
    }
    if (isNumber && (column.isDecimal() || !isOversizedInteger(normalized))) {
      if (number.isEmpty()
          && specifiedStyle.map(style -> style.hasNumber(normalized)).orElse(true)) {
        number = Optional.of(CellList.locate(cell, line));
      }
      styles.inspect(normalized, cell, line);
      inspectDecimals(cell, line);
    } else if (CellCodec.hasUnescapedDigits(cell)) {
      textWithDigits = textWithDigits.or(() -> Optional.of(CellList.locate(cell, line)));
      hasDottedTexts |=
          cell.indexOf('.') < cell.lastIndexOf('.') && Character.isDigit(cell.charAt(0));
    }
  }

  private static boolean isOversizedInteger(String number) {
    return number.indexOf(',') < 0 && NumberConverter.isOversizedInteger(number);
  }

  private void inspectDecimals(String cell, long line) {
    int decimals = specifiedStyle.isPresent() ? 0 : NumberStyle.decimals(cell);
    if (decimals > 0 && decimals < minDecimals) {
      minDecimals = decimals;
      minDecimalsLocation = CellList.locate(cell, line);
    }
    // An export appends a zero to 1,234 so that the number has one reading.
    if (decimals > maxTrailingZeroDecimals
        && cell.endsWith("0")
        && !NumberStyle.isAmbiguous(cell.substring(0, cell.length() - 1))) {
      maxTrailingZeroDecimals = decimals;
      trailingZeroLocation = CellList.locate(cell, line);
    }
    hasPaddedDecimals |= decimals > 1 && cell.endsWith("0") && !cell.endsWith(".10");
  }

  /** Returns true if a number or an amount of the column is valid only with a decimal comma. */
  boolean hasDecimalComma() {
    return (hasAmounts ? amounts.styles() : styles).example(NumberStyle.COMMA).isPresent();
  }

  /**
   * Returns the column with its inferred type, and adds the notes about the type.
   *
   * @param isPointDecimal whether the layout of the file shows that 1.234 is a fraction
   * @throws InvalidFileException if the cells have two readings
   */
  CsvColumn finish(String fileName, boolean isPointDecimal, List<String> notes) {
    String subject = "%s: the column '%s'".formatted(fileName, column.name());
    if (column.kind() == CsvColumn.Kind.TEXT
        || (!column.isDecimal() && staysText(subject, notes))) {
      return column.withKind(CsvColumn.Kind.TEXT);
    }
    boolean isAmount = amounts.isConvertible(fileName, column, notes);
    NumberStyleDetector seen = isAmount ? amounts.styles() : styles;
    boolean isFraction = isPointDecimal && !(isAmount && amounts.hasCurrency());
    NumberStyle style =
        specifiedStyle.orElseGet(() -> seen.style(subject, column.name(), isFraction));
    seen.example(style == NumberStyle.POINT ? NumberStyle.COMMA : NumberStyle.POINT)
        .ifPresent(
            cell ->
                notes.add(
                    "cells of '%s' such as %s stay text, because --decimal has another separator"
                        .formatted(column.name(), cell)));
    if (!isAmount && number.isPresent() && textWithDigits.isPresent()) {
      notes.add(
          "'%s' has numbers, such as %s, and strings, such as %s; %s keeps the whole column as written"
              .formatted(
                  column.name(),
                  number.get(),
                  textWithDigits.get(),
                  OptionNames.text(column.name())));
    }
    return column
        .withKind(hasTexts ? CsvColumn.Kind.MIXED : CsvColumn.Kind.VALUES)
        .withNumbers(style, isAmount);
  }

  /** Returns true if the column has codes or versions, and throws if it may have versions. */
  private boolean staysText(String subject, List<String> notes) {
    if (code.isPresent()) {
      notes.add(
          "'%s' has the code %s, so the whole column is text".formatted(column.name(), code.get()));
      return true;
    }
    if (maxTrailingZeroDecimals <= minDecimals) {
      return false;
    }
    String cause =
        "has a trailing zero in %s, and fewer decimals in %s"
            .formatted(trailingZeroLocation, minDecimalsLocation);
    if (hasDottedTexts || VERSION_NAME.matcher(column.name()).find()) {
      notes.add(
          "'%s' %s, so the whole column is text, like version numbers; for numbers use %s"
              .formatted(column.name(), cause, OptionNames.DECIMAL));
      return true;
    }
    if (!hasPaddedDecimals) {
      throw new InvalidFileException(
          "%s %s; use %s for numbers, or %s for versions"
              .formatted(subject, cause, OptionNames.DECIMAL, OptionNames.text(column.name())));
    }
    notes.add(
        "'%s' %s, and is imported as numbers; for versions use %s"
            .formatted(column.name(), cause, OptionNames.text(column.name())));
    return false;
  }
}
