package dev.pleach.files;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Infers the number style of one CSV column from the numbers of that column. Not thread-safe. */
final class NumberStyleDetector {
  /** For each style, the location of the first number that is valid only in that style. */
  private final Map<NumberStyle, String> examples = new EnumMap<>(NumberStyle.class);

  /** The location of the first number that is valid in both styles, such as 1.234. */
  private Optional<String> ambiguous = Optional.empty();

  private boolean hasAmbiguousComma;

  /** Inspects a number, which is a cell without its unit. */
  void inspect(String number, String cell, long line) {
    if (!NumberStyle.dependsOnStyle(number)) {
      return;
    }
    Optional<NumberStyle> style = NumberStyle.impliedBy(number);
    if (style.isPresent()) {
      examples.computeIfAbsent(style.get(), _ -> CellList.locate(cell, line));
    } else {
      ambiguous = ambiguous.or(() -> Optional.of(CellList.locate(cell, line)));
      hasAmbiguousComma |= number.indexOf(',') >= 0;
    }
  }

  /** Returns the location of a number that is valid only in the given style. */
  Optional<String> example(NumberStyle style) {
    return Optional.ofNullable(examples.get(style));
  }

  /**
   * Returns the style of the column.
   *
   * @param subject the file and the column, for messages
   * @param isPointDecimal whether the layout of the file shows that 1.234 is a fraction
   * @throws InvalidFileException if the numbers show both styles, or if a number has two readings
   */
  NumberStyle style(String subject, String column, boolean isPointDecimal) {
    String remedy =
        "; use %s, or %s if the column is text"
            .formatted(OptionNames.DECIMAL, OptionNames.text(column));
    if (examples.size() > 1) {
      throw new InvalidFileException(
          "%s has numbers with both decimal separators, %s%s"
              .formatted(subject, String.join(" and ", examples.values()), remedy));
    }
    if (examples.isEmpty() && ambiguous.isPresent() && (hasAmbiguousComma || !isPointDecimal)) {
      throw new InvalidFileException(
          "%s has %s, which could have either thousands or decimals%s"
              .formatted(subject, ambiguous.get(), remedy));
    }
    return examples.containsKey(NumberStyle.COMMA) ? NumberStyle.COMMA : NumberStyle.POINT;
  }
}
