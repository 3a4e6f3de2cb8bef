package dev.pleach.files;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether the {@link Amount amounts} in one CSV column can be imported as numbers. A unit
 * is removed only if all numbers of the column have that unit.
 */
final class AmountColumnDetector {
  private record Example(Amount amount, String location) {}

  /** The styles in which all amounts of the column are valid. */
  private final Set<NumberStyle> styles = EnumSet.allOf(NumberStyle.class);

  private Optional<Example> example = Optional.empty();
  private final CellList conflicts = new CellList();
  private final CellList styleConflicts = new CellList();
  private Optional<String> plainNumber = Optional.empty();
  private Optional<String> firstText = Optional.empty();
  private final CellList withoutUnit = new CellList();
  private Optional<String> doubtful = Optional.empty();
  private Optional<String> phoneNumber = Optional.empty();

  /** The styles in which an ambiguous amount, such as 1.200, has a fraction. */
  private final Set<NumberStyle> fractionStyles = EnumSet.noneOf(NumberStyle.class);

  private boolean dependsOnStyle;
  private boolean hasNegative;
  private boolean hasApostrophe;
  private long cells;
  private long units;
  private long amounts;
  private long texts;

  void inspect(String cell, long line) {
    cells++;
    Optional<Amount> parsed = Amount.parse(cell);
    if (parsed.isEmpty()) {
      if (firstText.isEmpty() && !cell.isBlank()) {
        firstText = Optional.of(location(cell, line));
      }
      if (Amount.resemblesAmount(cell)) {
        amounts++;
      } else if (!CellCodec.isPlaceholder(cell)) {
        texts++;
      }
      if (CellCodec.hasUnescapedDigits(cell)) {
        conflicts.add(cell, line);
      }
    } else {
      inspectAmount(cell, parsed.get(), line);
    }
  }

  private void inspectAmount(String cell, Amount amount, long line) {
    amounts++;
    hasNegative |= amount.number().startsWith("-");
    if (!amount.unit().isEmpty()) {
      units++;
    } else if (!amount.isZero()) {
      withoutUnit.add(cell, line);
    }
    if (NumberStyle.dependsOnStyle(amount.number())) {
      dependsOnStyle = true;
      if (styles.removeIf(style -> !style.hasNumber(amount.number())) && styles.isEmpty()) {
        styleConflicts.add(cell, line);
      }
      fractionStyles.add(amount.number().contains(".") ? NumberStyle.POINT : NumberStyle.COMMA);
    }
    String unit = example.map(first -> first.amount().unit()).orElse("");
    if (amount.number().equals(cell) || amount.number().equals(NumberStyle.normalize(cell))) {
      if (plainNumber.isEmpty() && !cell.equals("0")) {
        plainNumber = Optional.of(location(cell, line));
      }
      return;
    }
    hasApostrophe |= cell.contains("'") || cell.contains("’");
    if (doubtful.isEmpty() && amount.isDoubtful(cell)) {
      doubtful = Optional.of(location(cell, line));
    }
    if (phoneNumber.isEmpty() && amount.mayBePhoneNumber(cell)) {
      phoneNumber = Optional.of(location(cell, line));
    }
    if (example.isEmpty() || (unit.isEmpty() && !amount.unit().isEmpty())) {
      example = Optional.of(new Example(amount, location(cell, line)));
    } else if (!amount.unit().isEmpty() && !amount.unit().equals(unit)) {
      conflicts.add(cell, line);
    }
  }

  private static String location(String cell, long line) {
    return "'" + cell + "' in line " + line;
  }

  /**
   * Returns the number style, if the column consists of amounts that are valid in only one style.
   */
  Optional<NumberStyle> impliedStyle() {
    return styles.size() == 1 && units > texts ? styles.stream().findFirst() : Optional.empty();
  }

  /**
   * Returns the column with the style of its amounts, or unchanged if the amounts stay text. Adds a
   * note about the decision if the column consists mostly of amounts.
   *
   * @param specified the style that the user specified
   * @param fileStyle the style that the other numbers of the file show
   * @throws InvalidFileException if the user requested decimals, and the amounts would stay text
   */
  CsvColumn apply(
      String fileName,
      CsvColumn column,
      Optional<NumberStyle> specified,
      Optional<NumberStyle> fileStyle,
      List<String> notes) {
    if ((texts > amounts && !column.isDecimal()) || column.kind() == CsvColumn.Kind.TEXT) {
      return column;
    }
    if (example.isEmpty()) {
      if (!conflicts.isEmpty() && plainNumber.isEmpty()) {
        notes.add(
            ("'%s' stays text, which sums ignore, because the notation of %s is not supported;"
                    + " write plain numbers, or confirm the text with %s")
                .formatted(
                    column.name(),
                    conflicts.first().orElseThrow(),
                    OptionNames.text(column.name())));
      }
      return column;
    }
    Amount amount = example.get().amount();
    boolean isNumeric = units > 0 || plainNumber.isPresent() || hasApostrophe || column.isDecimal();
    if (!isNumeric && (!dependsOnStyle || texts > 0)) {
      return column; // phone numbers, footnote marks or list numbers, such as (1) and (2)
    }
    String subject =
        "the amounts in '%s', such as %s,".formatted(column.name(), example.get().location());
    Optional<String> reason = findTextReason(column);
    if (reason.isPresent() && column.isDecimal()) {
      throw NonDecimalValues.refusal(fileName, column.name(), describeConflicts(example.get()));
    }
    if (reason.isPresent()) {
      notes.add(
          "%s stay text, which sums ignore, because %s, or confirm the text with %s"
              .formatted(subject, reason.get(), OptionNames.text(column.name())));
      return column;
    }
    // Money rarely has three decimals, so another column cannot show that "1.200 €" is 1.2.
    Optional<NumberStyle> plausible =
        fileStyle.filter(other -> !amount.hasCurrency() || !fractionStyles.contains(other));
    Optional<NumberStyle> style =
        styles.size() == 1 || !dependsOnStyle
            ? styles.stream().findFirst()
            : specified.or(() -> plausible);
    if (style.isEmpty() && column.isDecimal()) {
      throw new InvalidFileException(
          "%s: %s could have either thousands or decimals; use %s"
              .formatted(fileName, subject, OptionNames.DECIMAL));
    }
    if (style.isEmpty()) {
      notes.add(
          "%s stay text, because the amounts could have either thousands or decimals; use %s"
              .formatted(subject, OptionNames.DECIMAL));
      return column;
    }
    addConversionNotes(column, subject, style.get().toPlain(amount.number()).orElseThrow(), notes);
    return column.withAmounts(style.get());
  }

  private void addConversionNotes(
      CsvColumn column, String subject, String number, List<String> notes) {
    notes.add(
        "%s are imported as numbers, such as %s; %s keeps the column as written"
            .formatted(subject, number, OptionNames.text(column.name())));
    if (firstText.isPresent() && !column.isDecimal()) { // NonDecimalValues lists such cells
      notes.add(
          "other cells of '%s', such as %s, are not numbers, so sums ignore those cells"
              .formatted(column.name(), firstText.get()));
    }
  }

  private String describeConflicts(Example reference) {
    String cellsThatDiffer =
        (units > 0 ? Stream.of(conflicts, withoutUnit) : Stream.of(conflicts))
            .filter(list -> !list.isEmpty())
            .map(CellList::describe)
            .collect(Collectors.joining(", "));
    return cellsThatDiffer.isEmpty()
        ? styleConflicts.describe() + " has another decimal separator than the cells above"
        : "these cells differ from %s in their unit or notation: %s"
            .formatted(reference.location(), cellsThatDiffer);
  }

  /** Returns the reason and the remedy if a conversion to numbers could lose information. */
  private Optional<String> findTextReason(CsvColumn column) {
    Optional<String> other = conflicts.first().or(() -> withoutUnit.first().filter(_ -> units > 0));
    if (other.isPresent() || styles.isEmpty()) {
      return Optional.of(
          other.orElse("a cell")
              + " differs in its unit or notation; move the units to a separate column and use one notation");
    }
    if (column.isDecimal()) {
      return Optional.empty();
    }
    return doubtful
        .or(() -> phoneNumber.filter(_ -> !hasNegative))
        .map(cell -> cell + " may be a code or a quantity")
        .or(() -> Optional.of("only one cell has the unit").filter(_ -> units == 1 && cells > 1))
        .map(cause -> cause + "; import numbers with " + OptionNames.asDecimal(column.name()));
  }
}
