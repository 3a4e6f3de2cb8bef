package dev.pleach.files;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides whether the {@link Amount amounts} in one CSV column can be imported as numbers. */
final class AmountColumnDetector {
  private record Example(Amount amount, String location) {}

  /** The styles in which all amounts of the column are valid. */
  private final Set<NumberStyle> styles = EnumSet.allOf(NumberStyle.class);

  private Optional<Example> example = Optional.empty();
  private Optional<String> conflict = Optional.empty();
  private Optional<String> plainNumber = Optional.empty();
  private Optional<String> firstText = Optional.empty();
  private boolean dependsOnStyle;
  private long amounts;
  private long texts;

  /** Inspects a cell, and the amount that the cell contains. */
  void inspect(String cell, Optional<Amount> parsed, long line) {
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
      return;
    }
    Amount amount = parsed.get();
    amounts++;
    if (NumberStyle.dependsOnStyle(amount.number())) {
      dependsOnStyle = true;
      styles.removeIf(style -> !style.hasNumber(amount.number()));
    }
    String unit = example.map(first -> first.amount().unit()).orElse("");
    if (amount.number().equals(cell) || amount.number().equals(NumberStyle.normalize(cell))) {
      if (plainNumber.isEmpty() && !cell.equals("0")) {
        plainNumber = Optional.of(location(cell, line));
      }
    } else if (example.isEmpty() || (unit.isEmpty() && !amount.unit().isEmpty())) {
      example = Optional.of(new Example(amount, location(cell, line)));
    } else if (conflict.isEmpty() && !amount.unit().isEmpty() && !amount.unit().equals(unit)) {
      conflict = Optional.of(location(cell, line));
    }
  }

  private static String location(String cell, long line) {
    return "'" + cell + "' in line " + line;
  }

  /**
   * Returns the column with the style of its amounts, or unchanged if the amounts stay text. Adds a
   * note about the decision if the column consists mostly of amounts.
   *
   * @param fileStyle the style that the user specified, or that the plain numbers of the file show
   */
  CsvColumn apply(CsvColumn column, Optional<NumberStyle> fileStyle, List<String> notes) {
    if (texts > amounts || column.kind() == CsvColumn.Kind.TEXT) {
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
    if (amount.unit().isEmpty() && plainNumber.isEmpty() && (!dependsOnStyle || texts > 0)) {
      return column; // footnote marks or list numbers, such as (1) and (2)
    }
    String subject =
        "the amounts in '%s', such as %s,".formatted(column.name(), example.get().location());
    Optional<String> other = conflict.or(() -> plainNumber.filter(any -> amount.isPercentage()));
    Optional<NumberStyle> style =
        styles.size() == 1 || !dependsOnStyle
            ? styles.stream().findFirst()
            : fileStyle.filter(styles::contains);
    if (other.isPresent() || styles.isEmpty()) {
      notes.add(
          ("%s stay text, which sums ignore, because %s has another unit or notation; move the"
                  + " units to a separate column and use one notation, or confirm the text with %s")
              .formatted(subject, other.orElse("a cell"), OptionNames.text(column.name())));
      return column;
    }
    if (style.isEmpty()) {
      notes.add(
          "%s stay text, because the amounts could have either thousands or decimals; use %s"
              .formatted(subject, OptionNames.DECIMAL));
      return column;
    }
    notes.add(
        "%s are imported as numbers, such as %s; %s keeps the column as written"
            .formatted(subject, amount.number(), OptionNames.text(column.name())));
    firstText.ifPresent(
        text ->
            notes.add(
                "other cells of '%s', such as %s, are not numbers, so sums ignore those cells"
                    .formatted(column.name(), text)));
    return column.withAmounts(style.get());
  }
}
