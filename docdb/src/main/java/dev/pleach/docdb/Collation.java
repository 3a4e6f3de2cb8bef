package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.JsonConvertible;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.text.CollationOrder;
import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Defines how a query compares strings: by code points, or by the rules of a language.
 *
 * <p>In a language, spaces and punctuation sort before digits, and digits sort before letters.
 * Accents matter only between strings with the same letters, and case matters only between strings
 * with the same letters and accents. The rules build on {@link java.text.Collator}, so the order of
 * rare characters can differ between platforms. Immutable and thread-safe.
 */
public final class Collation implements JsonConvertible {
  /** Compares strings by code points. Queries use this collation by default. */
  public static final Collation SIMPLE = new Collation(Locale.ROOT, Strength.TERTIARY, false, null);

  /** Selects the differences that make two strings unequal. */
  public enum Strength {
    /** Ignores accents and case, as MongoDB's strength 1 does. */
    PRIMARY,
    /** Ignores case, as MongoDB's strength 2 does. */
    SECONDARY,
    /** Compares letters, accents and case, as MongoDB's strengths 3 and 4 do. */
    TERTIARY,
    /** Also compares invisible characters and leading zeros, as MongoDB's strength 5 does. */
    IDENTICAL
  }

  private final Locale locale;
  private final Strength strength;
  private final boolean isNumeric;
  private final @Nullable Comparator<String> strings;

  private Collation(
      Locale locale, Strength strength, boolean isNumeric, @Nullable Comparator<String> strings) {
    this.locale = locale;
    this.strength = strength;
    this.isNumeric = isNumeric;
    this.strings = strings;
  }

  /**
   * Returns the collation of a language, with {@link Strength#TERTIARY}. A language without rules
   * of its own uses the rules of English.
   */
  public static Collation of(Locale locale) {
    return create(locale, Strength.TERTIARY, false);
  }

  private static Collation create(Locale locale, Strength strength, boolean isNumeric) {
    return new Collation(
        locale, strength, isNumeric, new CollationOrder(locale, strength, isNumeric));
  }

  /**
   * Returns a copy with the given strength.
   *
   * @throws InvalidQueryException if this collation is {@link #SIMPLE}
   */
  @CheckReturnValue
  public Collation withStrength(Strength strength) {
    requireLanguage("strength");
    return create(locale, strength, isNumeric);
  }

  /**
   * Returns a copy that compares runs of digits as numbers, so that "file2" sorts before "file10"
   * and "007" equals "7". Signs and decimal separators are not part of a number.
   *
   * @throws InvalidQueryException if this collation is {@link #SIMPLE}
   */
  @CheckReturnValue
  public Collation withNumericOrdering() {
    requireLanguage("numericOrdering");
    return create(locale, strength, true);
  }

  private void requireLanguage(String option) {
    if (strings == null) {
      throw new InvalidQueryException(
          "the simple collation has no options; use a locale such as en with " + option);
    }
  }

  /**
   * Parses MongoDB's collation document. The field {@code locale} is required, and is a code such
   * as {@code de} or {@code de_AT}, or {@code simple}. The fields {@code strength} (1 to 5), {@code
   * numericOrdering}, {@code normalization} and {@code maxVariable} are optional; the last two have
   * no effect, because strings are always normalized and no punctuation is ignored. MongoDB's other
   * options are accepted only with their default values.
   *
   * @throws InvalidQueryException if the locale is unknown, or an option is invalid or unsupported
   */
  public static Collation parse(Document collation) {
    Collation parsed = parseLocale(collation);
    for (String option : collation.without("locale").fields().keySet()) {
      parsed = parsed.withOption(option, collation);
    }
    return parsed;
  }

  private static Collation parseLocale(Document collation) {
    String tag = collation.fields().get("locale") instanceof Value.Text text ? text.value() : "";
    if (tag.equals("simple")) {
      return SIMPLE;
    }
    Optional<Locale> locale =
        tag.matches("[A-Za-z]{2,3}([_-][A-Za-z]{4})?([_-]([A-Za-z]{2}|[0-9]{3}))?")
            ? CollationOrder.findLocale(tag.replace('_', '-'))
            : Optional.empty();
    if (locale.isEmpty()) {
      throw new InvalidQueryException(
          "a collation needs a locale, which is a language code such as de or de_AT, or simple; got "
              + collation);
    }
    return of(locale.get());
  }

  private Collation withOption(String option, Document collation) {
    requireLanguage(option);
    Value value = Objects.requireNonNull(collation.fields().get(option));
    switch (option) {
      case "strength" -> {
        return withStrength(parseStrength(value, collation));
      }
      case "numericOrdering", "normalization" ->
          require(value instanceof Value.Bool, option, "true or false", collation);
      case "caseLevel", "backwards" ->
          require(value.equals(Value.of(false)), option, "false", collation);
      case "caseFirst" -> require(value.equals(Value.of("off")), option, "off", collation);
      case "alternate" ->
          require(value.equals(Value.of("non-ignorable")), option, "non-ignorable", collation);
      case "maxVariable" ->
          require(
              value.equals(Value.of("punct")) || value.equals(Value.of("space")),
              option,
              "punct or space",
              collation);
      default ->
          throw new InvalidQueryException(
              "the collation option "
                  + option
                  + " is not supported; use locale, strength and numericOrdering");
    }
    return option.equals("numericOrdering") && value.equals(Value.of(true))
        ? withNumericOrdering()
        : this;
  }

  private static Strength parseStrength(Value value, Document collation) {
    boolean isNumber = value instanceof Value.Int || value instanceof Value.Float64;
    double level = isNumber ? collation.number("strength").orElse(0) : 0;
    require(level >= 1 && level <= 5 && level % 1 == 0, "strength", "1, 2, 3, 4 or 5", collation);
    return switch ((int) level) {
      case 1 -> Strength.PRIMARY;
      case 2 -> Strength.SECONDARY;
      case 3, 4 -> Strength.TERTIARY;
      default -> Strength.IDENTICAL;
    };
  }

  private static void require(boolean isValid, String option, String allowed, Document collation) {
    if (!isValid) {
      throw new InvalidQueryException(
          "the collation option " + option + " supports only " + allowed + "; got " + collation);
    }
  }

  /** Returns this collation as MongoDB's collation document, with the locale as a language tag. */
  public Document toDocument() {
    return strings == null
        ? Document.of("locale", "simple")
        : Document.of(
            "locale",
            CollationOrder.tagOf(locale),
            "strength",
            strength == Strength.IDENTICAL ? 5 : strength.ordinal() + 1,
            "numericOrdering",
            isNumeric);
  }

  /** Reads the result of {@link #toDocument}, even if this runtime does not know the language. */
  static Collation restore(Document stored) {
    return of(CollationOrder.localeOf(stored.text("locale").orElseThrow()))
        .withOption("strength", stored)
        .withOption("numericOrdering", stored);
  }

  /** Returns a thread-safe total preorder of strings, or empty for {@link #SIMPLE}. */
  Optional<Comparator<String>> strings() {
    return Optional.ofNullable(strings);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Collation collation
        && (strings == null) == (collation.strings == null)
        && locale.equals(collation.locale)
        && strength == collation.strength
        && isNumeric == collation.isNumeric;
  }

  @Override
  public int hashCode() {
    return Objects.hash(locale, strength, isNumeric);
  }

  @Override
  public String toString() {
    return strings == null
        ? "simple"
        : locale + " (" + strength + (isNumeric ? ", numeric ordering)" : ")");
  }

  /** Returns the structure of {@link #toDocument}. */
  @Override
  public Object toJsonValue() {
    return toDocument().toJsonMap();
  }
}
