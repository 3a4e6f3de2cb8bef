package dev.pleach.docdb.internal.expression;

import dev.pleach.docdb.InvalidQueryException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;

/** A numeric part of a local date and time. */
enum DatePart {
  YEAR("year", 'Y', 4),
  MONTH("month", 'm', 2),
  DAY("day", 'd', 2),
  HOUR("hour", 'H', 2),
  MINUTE("minute", 'M', 2),
  SECOND("second", 'S', 2),
  MILLISECOND("millisecond", 'L', 3),
  DAY_OF_YEAR("dayOfYear", 'j', 3),
  DAY_OF_WEEK("dayOfWeek", 'w', 1),
  WEEK("week", 'U', 2),
  ISO_YEAR("isoWeekYear", 'G', 4),
  ISO_WEEK("isoWeek", 'V', 2),
  ISO_DAY("isoDayOfWeek", 'u', 1);

  static final List<DatePart> CALENDAR =
      List.of(YEAR, MONTH, DAY, HOUR, MINUTE, SECOND, MILLISECOND);
  static final List<DatePart> ISO =
      List.of(ISO_YEAR, ISO_WEEK, ISO_DAY, HOUR, MINUTE, SECOND, MILLISECOND);

  /** The name in {@code $dateToParts} and {@code $dateFromParts}. */
  final String field;

  /** The character after % in a format. */
  final char specifier;

  final int digits;

  DatePart(String field, char specifier, int digits) {
    this.field = field;
    this.specifier = specifier;
    this.digits = digits;
  }

  static DatePart ofSpecifier(char specifier) {
    for (DatePart part : values()) {
      if (part.specifier == specifier) {
        return part;
      }
    }
    throw new InvalidQueryException(
        "unknown specifier %"
            + specifier
            + " in a date format; expected one of %Y %m %d %H %M %S %L %j %w %U %G %V %u %b %B %z %Z %%");
  }

  String operator() {
    return this == DAY ? "$dayOfMonth" : "$" + field;
  }

  long of(LocalDateTime time) {
    int weekday = time.getDayOfWeek().getValue();
    return switch (this) {
      case YEAR -> time.getYear();
      case MONTH -> time.getMonthValue();
      case DAY -> time.getDayOfMonth();
      case HOUR -> time.getHour();
      case MINUTE -> time.getMinute();
      case SECOND -> time.getSecond();
      case MILLISECOND -> time.toLocalTime().toNanoOfDay() / 1_000_000 % 1_000;
      case DAY_OF_YEAR -> time.getDayOfYear();
      case DAY_OF_WEEK -> weekday % 7 + 1;
      case WEEK -> (time.getDayOfYear() + 6 - weekday % 7) / 7;
      // An ISO week belongs to the year of its Thursday.
      case ISO_YEAR -> time.plusDays(4L - weekday).getYear();
      case ISO_WEEK -> (time.plusDays(4L - weekday).getDayOfYear() + 6) / 7;
      case ISO_DAY -> weekday;
    };
  }

  /** Builds a time from its parts. A part outside its range carries into the next larger part. */
  static LocalDateTime combine(Map<DatePart, Long> parts) {
    LocalDate day;
    Long isoYear = parts.get(ISO_YEAR);
    if (isoYear != null) {
      LocalDate inFirstWeek = LocalDate.of(isoYear.intValue(), 1, 4);
      day =
          inFirstWeek
              .plusWeeks(parts.getOrDefault(ISO_WEEK, 1L) - 1)
              .plusDays(parts.getOrDefault(ISO_DAY, 1L) - inFirstWeek.getDayOfWeek().getValue());
    } else {
      day =
          LocalDate.of(parts.getOrDefault(YEAR, 1970L).intValue(), 1, 1)
              .plusMonths(parts.getOrDefault(MONTH, 1L) - 1)
              .plusDays(parts.getOrDefault(DAY, parts.getOrDefault(DAY_OF_YEAR, 1L)) - 1);
    }
    long millis = parts.getOrDefault(MILLISECOND, 0L);
    return day.atStartOfDay()
        .plusHours(parts.getOrDefault(HOUR, 0L))
        .plusMinutes(parts.getOrDefault(MINUTE, 0L))
        .plusSeconds(parts.getOrDefault(SECOND, 0L))
        .plusSeconds(millis / 1_000)
        .plusNanos(millis % 1_000 * 1_000_000);
  }
}
