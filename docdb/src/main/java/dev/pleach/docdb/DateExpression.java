package dev.pleach.docdb;

import static dev.pleach.docdb.UntypedExpression.callNamed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.mapping.Template;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;

/**
 * An {@link Expression} whose value is a date. Calendar operations use UTC, unless {@link #inZone}
 * selects another time zone. Immutable and thread-safe.
 */
public final class DateExpression implements Expression {
  /** A unit of time. A week starts on Monday, as in ISO 8601. */
  public enum Unit {
    MILLISECOND,
    SECOND,
    MINUTE,
    HOUR,
    DAY,
    WEEK,
    MONTH,
    QUARTER,
    YEAR;

    private String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  final Template<Value> source;
  private final String zone;

  DateExpression(Template<Value> source) {
    this(source, "UTC");
  }

  private DateExpression(Template<Value> source, String zone) {
    this.source = source;
    this.zone = zone;
  }

  /** Returns this date with the time zone for the operations that follow. */
  public DateExpression inZone(ZoneId timeZone) {
    return withZone(timeZone.getId());
  }

  private DateExpression withZone(String name) {
    return new DateExpression(source, name);
  }

  /** Returns the year. */
  public NumberExpression year() {
    return part("$year");
  }

  /** Returns the month, from 1 to 12. */
  public NumberExpression month() {
    return part("$month");
  }

  /** Returns the day of the month, from 1 to 31. */
  public NumberExpression dayOfMonth() {
    return part("$dayOfMonth");
  }

  /** Returns the day of the week, from 1 for Monday to 7 for Sunday. */
  public NumberExpression isoDayOfWeek() {
    return part("$isoDayOfWeek");
  }

  /** Returns the ISO 8601 week, from 1 to 53. */
  public NumberExpression isoWeek() {
    return part("$isoWeek");
  }

  /** Returns the year to which the ISO 8601 week belongs. */
  public NumberExpression isoWeekYear() {
    return part("$isoWeekYear");
  }

  /** Returns the hour, from 0 to 23. */
  public NumberExpression hour() {
    return part("$hour");
  }

  /** Returns the minute, from 0 to 59. */
  public NumberExpression minute() {
    return part("$minute");
  }

  private NumberExpression part(String operator) {
    return callNamed(operator, List.of("date", "timezone"), this, zone).asNumber();
  }

  /** Returns this date as a string in a format of {@code $dateToString}, such as {@code %Y-%m}. */
  public StringExpression format(String format) {
    if (!format.contains("%")) {
      throw new InvalidQueryException(
          "the format '" + format + "' has no specifier; write %Y-%m-%d instead of yyyy-MM-dd");
    }
    return callNamed("$dateToString", List.of("date", "format", "timezone"), this, format, zone)
        .asString();
  }

  /** Returns the start of the unit that contains this date. */
  public DateExpression truncatedTo(Unit unit) {
    return callNamed(
            "$dateTrunc",
            List.of("date", "unit", "timezone", "startOfWeek"),
            this,
            unit.label(),
            zone,
            "monday")
        .asDate()
        .withZone(zone);
  }

  /** Returns this date plus a number of units, which may be negative. */
  public DateExpression plus(long amount, Unit unit) {
    return callNamed(
            "$dateAdd",
            List.of("startDate", "unit", "amount", "timezone"),
            this,
            unit.label(),
            amount,
            zone)
        .asDate()
        .withZone(zone);
  }

  /**
   * Returns the number of unit boundaries up to another date. For example, one year boundary lies
   * between December and January.
   */
  public NumberExpression until(DateExpression end, Unit unit) {
    return callNamed(
            "$dateDiff",
            List.of("startDate", "endDate", "unit", "timezone", "startOfWeek"),
            this,
            end,
            unit.label(),
            zone,
            "monday")
        .asNumber();
  }

  @Override
  public DateExpression ifNull(Object fallback) {
    return Expression.super.ifNull(fallback).asDate().withZone(zone);
  }

  @Override
  public String toString() {
    return UntypedExpression.toJson(source);
  }
}
