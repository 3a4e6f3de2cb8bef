package dev.pleach.files;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether the {@link Amount amounts} in one CSV column can be imported as numbers. A unit
 * is removed only if all numbers of the column have that unit. Not thread-safe.
 */
final class AmountColumnDetector {
  private final NumberStyleDetector styles = new NumberStyleDetector();

  /** The location of the first amount that is not a plain number. */
  private Optional<String> example = Optional.empty();

  private String unit = "";

  /** The cells that have digits, but another unit or an unsupported notation. */
  private final CellList conflicts = new CellList();

  private final CellList withoutUnit = new CellList();
  private Optional<String> doubtful = Optional.empty();
  private Optional<String> phoneNumber = Optional.empty();
  private boolean hasNegative;

  /** Whether a cell shows that the column is numeric, unlike (1) or +49. */
  private boolean isNumeric;

  private long units;
  private long amounts;
  private long others;
  private long texts;

  void inspect(String cell, long line) {
    Optional<Amount> parsed = Amount.parse(cell);
    if (parsed.isPresent()) {
      inspectAmount(cell, parsed.get(), line);
      return;
    }
    others++;
    texts += CellCodec.isPlaceholder(cell) ? 0 : 1;
    if (CellCodec.hasUnescapedDigits(cell)) {
      conflicts.add(cell, line);
    }
  }

  private void inspectAmount(String cell, Amount amount, long line) {
    amounts++;
    styles.inspect(amount.number(), cell, line);
    hasNegative |= amount.number().startsWith("-");
    if (amount.unit().isEmpty()) {
      if (!amount.isZero()) {
        withoutUnit.add(cell, line);
      }
    } else if (units++ == 0) {
      unit = amount.unit();
      example = Optional.of(CellList.locate(cell, line));
    } else if (!amount.unit().equals(unit)) {
      conflicts.add(cell, line);
    }
    if (amount.number().equals(cell) || amount.number().equals(NumberStyle.normalize(cell))) {
      isNumeric |= !cell.equals("0");
      return;
    }
    isNumeric |= !amount.number().matches("-?\\d+") || cell.contains("'") || cell.contains("’");
    example = example.or(() -> Optional.of(CellList.locate(cell, line)));
    if (doubtful.isEmpty() && amount.isDoubtful(cell)) {
      doubtful = Optional.of(CellList.locate(cell, line));
    }
    if (phoneNumber.isEmpty() && amount.mayBePhoneNumber(cell)) {
      phoneNumber = Optional.of(CellList.locate(cell, line));
    }
  }

  /** Returns the detector that has seen the numbers of all amounts. */
  NumberStyleDetector styles() {
    return styles;
  }

  /** Returns true if an amount has a currency. Money rarely has three decimals. */
  boolean hasCurrency() {
    return !unit.isEmpty() && !"%％‰".contains(unit);
  }

  /**
   * Returns true if the amounts become numbers. Adds a note about the decision if the column
   * consists mostly of amounts.
   *
   * @throws InvalidFileException if the user requested decimals, and the amounts would stay text
   */
  boolean isConvertible(String fileName, CsvColumn column, List<String> notes) {
    boolean hasAmounts = texts <= amounts && (units > 0 || isNumeric);
    if (example.isEmpty() || !(hasAmounts || column.isDecimal())) {
      return false;
    }
    String differing =
        (units > 0 ? Stream.of(conflicts, withoutUnit) : Stream.of(conflicts))
            .filter(cells -> !cells.isEmpty())
            .map(CellList::describe)
            .collect(Collectors.joining(", "));
    Optional<String> conflict =
        Optional.of(
                "these cells differ from %s in their unit or notation: %s"
                    .formatted(example.get(), differing))
            .filter(_ -> !differing.isEmpty());
    if (conflict.isPresent() && column.isDecimal()) {
      throw NonDecimalValues.refusal(fileName, column.name(), conflict.get());
    }
    Optional<String> reason = conflict.or(() -> findDoubt(column));
    String asText = OptionNames.text(column.name());
    notes.add(
        reason.isPresent()
            ? "the amounts in '%s' stay text, which sums ignore, because %s; %s confirms the text"
                .formatted(column.name(), reason.get(), asText)
            : "the amounts in '%s', such as %s, are imported as numbers; %s keeps the column as written"
                .formatted(column.name(), example.get(), asText));
    return reason.isEmpty();
  }

  /** Returns the reason and the remedy if the amounts may be something other than numbers. */
  private Optional<String> findDoubt(CsvColumn column) {
    boolean isLone = units == 1 && amounts + others > 1;
    return doubtful
        .or(() -> phoneNumber.filter(_ -> !hasNegative))
        .map(cell -> cell + " may be a code or a quantity")
        .or(() -> Optional.of("only one cell has the unit").filter(_ -> isLone))
        .filter(_ -> !column.isDecimal())
        .map(cause -> cause + "; " + OptionNames.asDecimal(column.name()) + " imports numbers");
  }
}
