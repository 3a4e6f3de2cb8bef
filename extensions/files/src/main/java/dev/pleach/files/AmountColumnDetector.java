package dev.pleach.files;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether the {@link Amount amounts} in one CSV column can be imported as numbers. A unit
 * is removed only if all numbers of the column have that unit.
 */
final class AmountColumnDetector {
  private record Example(Amount amount, String location) {}

  /** The styles in which all amounts of the column are valid. */
  private final Set<NumberStyle> styles = EnumSet.allOf(NumberStyle.class);

  private Optional<Example> example = Optional.empty();
  private Optional<String> conflict = Optional.empty();
  private Optional<String> plainNumber = Optional.empty();
  private Optional<String> firstText = Optional.empty();
  private Optional<String> withoutUnit = Optional.empty();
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
      if (conflict.isEmpty() && CellCodec.hasUnescapedDigits(cell)) {
        conflict = Optional.of(location(cell, line));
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
    } else if (withoutUnit.isEmpty() && !amount.isZero()) {
      withoutUnit = Optional.of(location(cell, line));
    }
    if (NumberStyle.dependsOnStyle(amount.number())) {
      dependsOnStyle = true;
      styles.removeIf(style -> !style.hasNumber(amount.number()));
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
    } else if (conflict.isEmpty() && !amount.unit().isEmpty() && !amount.unit().equals(unit)) {
      conflict = Optional.of(location(cell, line));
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
   */
  CsvColumn apply(
      CsvColumn column,
      Optional<NumberStyle> specified,
      Optional<NumberStyle> fileStyle,
      List<String> notes) {
    if ((texts > amounts && !column.isDecimal()) || column.kind() == CsvColumn.Kind.TEXT) {
      return column;
    }
    if (example.isEmpty()) {
      if (conflict.isPresent() && plainNumber.isEmpty()) {
        notes.add(
            ("'%s' stays text, which sums ignore, because the notation of %s is not supported;"
                    + " write plain numbers, or confirm the text with %s")
                .formatted(column.name(), conflict.get(), OptionNames.text(column.name())));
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
    if (style.isEmpty()) {
      notes.add(
          "%s stay text, because the amounts could have either thousands or decimals; use %s"
              .formatted(subject, OptionNames.DECIMAL));
      return column;
    }
    notes.add(
        "%s are imported as numbers, such as %s; %s keeps the column as written"
            .formatted(
                subject,
                style.get().toPlain(amount.number()).orElseThrow(),
                OptionNames.text(column.name())));
    firstText.ifPresent(
        text ->
            notes.add(
                "other cells of '%s', such as %s, are not numbers, so sums ignore those cells"
                    .formatted(column.name(), text)));
    return column.withAmounts(style.get());
  }

  /** Returns the reason and the remedy if a conversion to numbers could lose information. */
  private Optional<String> findTextReason(CsvColumn column) {
    Optional<String> other = conflict.or(() -> withoutUnit.filter(any -> units > 0));
    if (other.isPresent() || styles.isEmpty()) {
      return Optional.of(
          other.orElse("a cell")
              + " differs in its unit or notation; move the units to a separate column and use one notation");
    }
    if (column.isDecimal()) {
      return Optional.empty();
    }
    return doubtful
        .or(() -> phoneNumber.filter(any -> !hasNegative))
        .map(cell -> cell + " may be a code or a quantity")
        .or(() -> Optional.of("only one cell has the unit").filter(any -> units == 1 && cells > 1))
        .map(cause -> cause + "; import numbers with " + OptionNames.asDecimal(column.name()));
  }
}
