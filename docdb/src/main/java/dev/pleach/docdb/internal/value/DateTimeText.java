package dev.pleach.docdb.internal.value;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;

/**
 * Parses RFC 3339 dates and times. The parser also accepts the extensions that {@code java.time}
 * accepts: years of more than four digits, and times without seconds. The formatters of {@code
 * java.time} are not used, because they are slow and would add all time zone data to the browser
 * bundle.
 */
public final class DateTimeText {
  private static final int YEAR_DIGITS_MIN = 4;
  private static final int YEAR_DIGITS_MAX = 10;
  private static final int NANO_DIGITS = 9;
  private static final int SIXTY = 60;

  private final String text;
  private int at;

  private DateTimeText(String text) {
    this.text = text;
  }

  /**
   * Parses a date such as {@code 2026-01-31}.
   *
   * @throws DateTimeException if the string is not a valid date
   */
  public static LocalDate date(String text) {
    DateTimeText reader = new DateTimeText(text);
    LocalDate date = reader.date();
    reader.end();
    return date;
  }

  /**
   * Parses a date and time with a zone offset, such as {@code 2026-01-31T12:00:00.5+01:00}. The
   * colon in the offset is optional, because old versions of mongoexport omit it.
   *
   * @throws DateTimeException if the string is not a valid date and time
   */
  public static Instant instant(String text) {
    DateTimeText reader = new DateTimeText(text);
    LocalDate date = reader.date();
    reader.require(reader.takes('T') || reader.takes('t'));
    LocalTime time = reader.time();
    ZoneOffset zone = reader.zone();
    reader.end();
    return date.atTime(time).toInstant(zone);
  }

  private void require(boolean isRight) {
    if (!isRight) {
      throw new DateTimeException("'" + text + "' is invalid at index " + at);
    }
  }

  private void end() {
    require(at == text.length());
  }

  private boolean takes(char expected) {
    boolean isThere = at < text.length() && text.charAt(at) == expected;
    at += isThere ? 1 : 0;
    return isThere;
  }

  private long number(int digitsMin, int digitsMax) {
    int from = at;
    long number = 0;
    while (at < text.length()
        && at - from < digitsMax
        && text.charAt(at) >= '0'
        && text.charAt(at) <= '9') {
      number = 10 * number + text.charAt(at++) - '0';
    }
    require(at - from >= digitsMin);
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
    boolean isBefore = takes('-');
    boolean isSigned = !isBefore && takes('+');
    int from = at;
    long year = number(YEAR_DIGITS_MIN, YEAR_DIGITS_MAX);
    require(isBefore ? year > 0 : isSigned == at - from > YEAR_DIGITS_MIN);
    require(year <= Integer.MAX_VALUE);
    return (int) (isBefore ? -year : year);
  }

  private LocalDate date() {
    int year = year();
    require(takes('-'));
    int month = twoDigits();
    require(takes('-'));
    return LocalDate.of(year, month, twoDigits());
  }

  private LocalTime time() {
    int hour = twoDigits();
    require(takes(':'));
    int minute = twoDigits();
    return takes(':')
        ? LocalTime.of(hour, minute, twoDigits(), takes('.') ? nanos() : 0)
        : LocalTime.of(hour, minute);
  }

  private int nanos() {
    int from = at;
    long nanos = number(0, NANO_DIGITS);
    for (int digits = at - from; digits < NANO_DIGITS; digits++) {
      nanos *= 10;
    }
    return (int) nanos;
  }

  private ZoneOffset zone() {
    if (takes('Z') || takes('z')) {
      return ZoneOffset.UTC;
    }
    boolean isBehind = takes('-');
    require(isBehind || takes('+'));
    int hours = twoDigits();
    takes(':');
    int minutes = twoDigits();
    require(minutes < SIXTY);
    int seconds = SIXTY * (SIXTY * hours + minutes);
    return ZoneOffset.ofTotalSeconds(isBehind ? -seconds : seconds);
  }
}
