package dev.pleach.docdb.internal.expression;

import dev.pleach.docdb.InvalidQueryException;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.util.List;

/** Formats dates with the specifiers of {@code $dateToString}. */
final class DateFormatter {
  static final String LOCAL = "%Y-%m-%dT%H:%M:%S.%L";
  static final String UTC = LOCAL + "Z";

  static final List<String> MONTHS =
      List.of(
          "January",
          "February",
          "March",
          "April",
          "May",
          "June",
          "July",
          "August",
          "September",
          "October",
          "November",
          "December");

  private DateFormatter() {}

  static String format(long millis, String format, Zone zone) {
    LocalDateTime time = zone.toLocal(millis);
    int offsetMinutes = zone.offsetSeconds(millis) / 60;
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < format.length(); i++) {
      if (format.charAt(i) == '%') {
        text.append(part(specifierAt(format, ++i), time, offsetMinutes));
      } else {
        text.append(format.charAt(i));
      }
    }
    return text.toString();
  }

  static char specifierAt(String format, int index) {
    if (index == format.length()) {
      throw new InvalidQueryException(
          "the date format '" + format + "' ends with %; write %% for a percent sign");
    }
    return format.charAt(index);
  }

  private static String part(char specifier, LocalDateTime time, int offsetMinutes) {
    return switch (specifier) {
      case '%' -> "%";
      case 'B' -> MONTHS.get(time.getMonthValue() - 1);
      case 'b' -> MONTHS.get(time.getMonthValue() - 1).substring(0, 3);
      case 'Z' -> Integer.toString(offsetMinutes);
      case 'z' ->
          (offsetMinutes < 0 ? "-" : "+")
              + padded(Math.abs(offsetMinutes) / 60, 2)
              + padded(Math.abs(offsetMinutes) % 60, 2);
      default -> {
        DatePart part = DatePart.ofSpecifier(specifier);
        yield padded(part.of(time), part.digits);
      }
    };
  }

  private static String padded(long number, int digits) {
    String text = Long.toString(number);
    if (number < 0 || text.length() > digits) {
      throw new DateTimeException("only the years 0 to 9999 can be formatted");
    }
    return "0".repeat(digits - text.length()) + text;
  }
}
