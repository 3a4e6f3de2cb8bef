package dev.pleach.files;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the type in which each number of a file keeps its digits, and collects notes about the
 * numbers that a float cannot reproduce. Not thread-safe.
 */
final class NumberConverter {
  /** The number of digits that every float preserves. */
  private static final int FLOAT_SAFE_DIGITS = 15;

  /** The number of digits with which programs print a float so that the float can be restored. */
  private static final int FLOAT_PRINTED_DIGITS = 17;

  private static final int NUMBER_CHARS_MAX = 500;
  private static final int EXAMPLE_CHARS_MAX = 60;

  private enum Outcome {
    FLOAT,
    DECIMAL,
    TEXT
  }

  private final Map<Outcome, String> firstNotes = new EnumMap<>(Outcome.class);
  private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);

  /**
   * Converts a number to an integer, a float or a decimal. Returns empty if the number must stay
   * text.
   *
   * @param number a number with a decimal point, and without thousands separators
   * @param isDecimal whether the user requested a decimal
   */
  Optional<Value> convert(String number, boolean isDecimal, String field, long line) {
    if (!isDecimal && isInteger(number)) {
      return parseInteger(number);
    }
    if (!isDecimal && !hasExponent(number) && number.length() <= FLOAT_SAFE_DIGITS) {
      return Optional.of(Value.of(Double.parseDouble(number)));
    }
    Optional<Value> decimal = parseDecimal(number);
    if (decimal.isEmpty()) {
      report(Outcome.TEXT, number, field, line);
    }
    if (isDecimal || decimal.isEmpty()) {
      return decimal;
    }
    BigDecimal exact = new BigDecimal(number);
    double nearest = Double.parseDouble(number);
    if (Double.isFinite(nearest)) {
      Value stored = Json.parse(exact.unscaledValue() + "e" + -exact.scale());
      if (new BigDecimal(Json.write(stored)).compareTo(exact) == 0) {
        return Optional.of(stored);
      }
      if (isPrintedFloat(exact, nearest)) {
        report(Outcome.FLOAT, number, field, line);
        return Optional.of(stored);
      }
    }
    report(Outcome.DECIMAL, number, field, line);
    return decimal;
  }

  /** Returns true if a number is an integer beyond 64 bits, which stays text by default. */
  static boolean isOversizedInteger(String number) {
    return isInteger(number) && parseInteger(number).isEmpty();
  }

  private static boolean isInteger(String number) {
    return number.indexOf('.') < 0 && !hasExponent(number);
  }

  private static boolean hasExponent(String number) {
    return number.indexOf('e') >= 0 || number.indexOf('E') >= 0;
  }

  /** Returns true for a longer notation of a float, as 0.10000000000000001 is for 0.1. */
  private static boolean isPrintedFloat(BigDecimal exact, double nearest) {
    MathContext digits = new MathContext(exact.precision(), RoundingMode.HALF_EVEN);
    return exact.precision() <= FLOAT_PRINTED_DIGITS
        && new BigDecimal(nearest).round(digits).compareTo(exact) == 0;
  }

  private static Optional<Value> parseInteger(String number) {
    try {
      return Optional.of(Value.of(Long.parseLong(number)));
    } catch (NumberFormatException _) { // an integer beyond 64 bits is usually an identifier
      return Optional.empty();
    }
  }

  private static Optional<Value> parseDecimal(String number) {
    try {
      return number.length() > NUMBER_CHARS_MAX
          ? Optional.empty()
          : Document.of("number", new BigDecimal(number)).get("number");
    } catch (IllegalArgumentException _) { // too many digits, or an exponent out of range
      return Optional.empty();
    }
  }

  private void report(Outcome outcome, String number, String field, long line) {
    if (counts.merge(outcome, 1L, Long::sum) > 1) {
      return;
    }
    String result =
        switch (outcome) {
          case FLOAT ->
              "is imported as the float %s; %s keeps the written digits"
                  .formatted(
                      Json.write(Value.of(Double.parseDouble(number))),
                      OptionNames.asDecimal(field));
          case DECIMAL ->
              "is imported as a decimal, because a float would round the number; %s imports all numbers of the field as decimals"
                  .formatted(OptionNames.asDecimal(field));
          case TEXT ->
              "is imported as text, which sums ignore; write at most 34 digits, with an exponent from -6143 to 6144";
        };
    String example =
        number.length() > EXAMPLE_CHARS_MAX
            ? number.substring(0, EXAMPLE_CHARS_MAX) + "..."
            : number;
    firstNotes.put(outcome, "%s in line %s, '%s', %s".formatted(example, line, field, result));
  }

  /** Returns the notes about the numbers that were converted so far. */
  List<String> notes() {
    return firstNotes.entrySet().stream()
        .map(
            note ->
                note.getValue() + " (such numbers in the file: " + counts.get(note.getKey()) + ")")
        .toList();
  }
}
