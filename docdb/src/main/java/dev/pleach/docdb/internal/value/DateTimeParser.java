package dev.pleach.docdb.internal.value;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;

/**
 * Parses RFC 3339 dates and times. The parser also accepts the extensions that {@code java.time}
 * accepts: years of more than four digits, times without seconds, and offsets with seconds. The
 * formatters of {@code java.time} are not used, because they are slow and would add all time zone
 * data to the browser bundle.
 */
public final class DateTimeParser {
  private static final int YEAR_DIGITS_MIN = 4;
  private static final int YEAR_DIGITS_MAX = 10;
  private static final int NANO_DIGITS = 9;
  private static final int SIXTY = 60;

  private final String text;
  private int position;

  private DateTimeParser(String text) {
    this.text = text;
  }

  /**
   * Parses a date such as {@code 2026-01-31}.
   *
   * @throws DateTimeException if the string is not a valid date
   */
  public static LocalDate date(String text) {
    DateTimeParser reader = new DateTimeParser(text);
    LocalDate date = reader.date();
    reader.requireEnd();
    return date;
  }

  /**
   * Parses a date and time with a zone offset, such as {@code 2026-01-31T12:00:00.5+01:00}. The
   * colon in the offset is optional, because old versions of mongoexport omit it.
   *
   * @throws DateTimeException if the string is not a valid date and time
   */
  public static OffsetDateTime dateTime(String text) {
    DateTimeParser reader = new DateTimeParser(text);
    LocalDate date = reader.date();
    reader.require(reader.accept('T') || reader.accept('t'));
    LocalTime time = reader.time();
    ZoneOffset zone = reader.zone();
    reader.requireEnd();
    return date.atTime(time).atOffset(zone);
  }

  private void require(boolean isValid) {
    if (!isValid) {
      throw new DateTimeException("'" + text + "' is invalid at index " + position);
    }
  }

  private void requireEnd() {
    require(position == text.length());
  }

  private boolean accept(char expected) {
    boolean isPresent = position < text.length() && text.charAt(position) == expected;
    position += isPresent ? 1 : 0;
    return isPresent;
  }

  private long number(int digitsMin, int digitsMax) {
    int from = position;
    long number = 0;
    while (position < text.length()
        && position - from < digitsMax
        && text.charAt(position) >= '0'
        && text.charAt(position) <= '9') {
      number = 10 * number + text.charAt(position++) - '0';
    }
    require(position - from >= digitsMin);
    return number;
  }

  private int twoDigits() {
    return (int) number(2, 2);
  }

  /**
   * Parses a year. A year of more than four digits must have a sign. A four-digit year may have a
   * minus sign, but no plus sign.
   */
  private int year() {
    boolean isNegative = accept('-');
    boolean hasPlusSign = !isNegative && accept('+');
    int from = position;
    long year = number(YEAR_DIGITS_MIN, YEAR_DIGITS_MAX);
    require(isNegative ? year > 0 : hasPlusSign == position - from > YEAR_DIGITS_MIN);
    require(year <= Integer.MAX_VALUE);
    return (int) (isNegative ? -year : year);
  }

  private LocalDate date() {
    int year = year();
    require(accept('-'));
    int month = twoDigits();
    require(accept('-'));
    return LocalDate.of(year, month, twoDigits());
  }

  private LocalTime time() {
    int hour = twoDigits();
    require(accept(':'));
    int minute = twoDigits();
    return accept(':')
        ? LocalTime.of(hour, minute, twoDigits(), accept('.') ? nanos() : 0)
        : LocalTime.of(hour, minute);
  }

  private int nanos() {
    int from = position;
    long nanos = number(0, NANO_DIGITS);
    for (int digits = position - from; digits < NANO_DIGITS; digits++) {
      nanos *= 10;
    }
    return (int) nanos;
  }

  private ZoneOffset zone() {
    if (accept('Z') || accept('z')) {
      return ZoneOffset.UTC;
    }
    boolean isNegative = accept('-');
    require(isNegative || accept('+'));
    int hours = twoDigits();
    accept(':');
    int minutes = twoDigits();
    int seconds = accept(':') ? twoDigits() : 0;
    require(minutes < SIXTY && seconds < SIXTY);
    int total = SIXTY * (SIXTY * hours + minutes) + seconds;
    return ZoneOffset.ofTotalSeconds(isNegative ? -total : total);
  }
}
