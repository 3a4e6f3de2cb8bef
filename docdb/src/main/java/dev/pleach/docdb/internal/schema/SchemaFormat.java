package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.DateTimeParser;
import dev.pleach.docdb.internal.value.TypedValue;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The string formats that the {@code format} keyword validates. Any other format name is only an
 * annotation.
 */
public enum SchemaFormat {
  DATE("a date as 2026-01-31", SchemaFormat::isDate),
  DATE_TIME("a time as 2026-01-31T12:00:00Z", SchemaFormat::isDateTime),
  TIME("a time of day as 12:00:00Z", SchemaFormat::isTime),
  UUID("a UUID", SchemaFormat::isUuid),
  EMAIL("an address as anna@example.org", SchemaFormat::isEmail);

  private static final Pattern UUID_TEXT =
      Pattern.compile("(?i)[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}");

  /** Lists the white space, because Android's class for white space includes further characters. */
  private static final Pattern ADDRESS = Pattern.compile("[^@ \t-\r]+@[^@ \t-\r]+");

  /** The time format of RFC 3339, section 5.6. */
  private static final Pattern TIME_PARTS =
      Pattern.compile("([0-9]{2}:[0-9]{2}):([0-9]{2})(?:\\.[0-9]+)?([Zz]|[-+][0-9]{2}:[0-9]{2})");

  private static final int DATE_CHARS = 10;
  private static final long DAY_SECONDS = 86_400;

  private final String description;
  private final Predicate<String> test;

  SchemaFormat(String description, Predicate<String> test) {
    this.description = description;
    this.test = test;
  }

  static Optional<SchemaFormat> forName(String name) {
    return Arrays.stream(values())
        .filter(format -> name.equals(format.name().toLowerCase(Locale.ROOT).replace('_', '-')))
        .findFirst();
  }

  /** Returns a description of the expected format, for error messages. */
  String description() {
    return description;
  }

  /**
   * Returns true if a string has this format. A date without a time is stored as midnight in UTC.
   */
  boolean allows(Value string) {
    Optional<Instant> stored = TypedValue.instant(string);
    return stored.isPresent()
        ? this == DATE_TIME
            || (this == DATE
                && stored.get().atOffset(ZoneOffset.UTC).toLocalTime().equals(LocalTime.MIDNIGHT))
        : SchemaTypes.text(string).filter(test).isPresent();
  }

  private static boolean isDate(String text) {
    try {
      return text.length() == DATE_CHARS && DateTimeParser.date(text) != null;
    } catch (DateTimeException _) {
      return false;
    }
  }

  private static boolean isUuid(String text) {
    return UUID_TEXT.matcher(text).matches();
  }

  private static boolean isEmail(String text) {
    return ADDRESS.matcher(text).matches();
  }

  private static boolean isDateTime(String text) {
    return text.length() > DATE_CHARS
        && isDate(text.substring(0, DATE_CHARS))
        && "Tt".indexOf(text.charAt(DATE_CHARS)) >= 0
        && isTime(text.substring(DATE_CHARS + 1));
  }

  private static boolean isTime(String text) {
    Matcher parts = TIME_PARTS.matcher(text);
    if (!parts.matches()) {
      return false;
    }
    boolean isLeap = parts.group(2).equals("60"); // A leap second must end a UTC day.
    String seconds = isLeap ? "59" : parts.group(2);
    try {
      OffsetDateTime time =
          DateTimeParser.dateTime("1970-01-02T" + parts.group(1) + ":" + seconds + parts.group(3));
      return !isLeap || (time.toEpochSecond() + 1) % DAY_SECONDS == 0;
    } catch (DateTimeException _) {
      return false;
    }
  }
}
