package dev.pleach.files;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;

/** Dates in a table, in the form that somebody has said: {@code dd.MM.yyyy}, {@code M/d/yyyy}. */
final class Dates {
  private Dates() {}

  /**
   * Returns how dates are read that are written so, in the letters of {@link DateTimeFormatter}.
   * Months may have their English names.
   *
   * @throws InvalidFileException if it is no such form
   */
  static DateTimeFormatter form(String pattern) {
    try { // years of an era, for which y stands, would need the era
      return DateTimeFormatter.ofPattern(pattern.replace('y', 'u'), Locale.ENGLISH)
          .withResolverStyle(ResolverStyle.STRICT);
    } catch (IllegalArgumentException e) {
      throw new InvalidFileException(
          "--date: '" + pattern + "' is not a date format; dd.MM.yyyy and M/d/yyyy HH:mm are");
    }
  }

  /** Returns the moment; without a zone that of UTC, without a time midnight. */
  static Value read(String cell, DateTimeFormatter form, String column) {
    try {
      TemporalAccessor found =
          form.parseBest(cell.strip(), ZonedDateTime::from, LocalDateTime::from, LocalDate::from);
      Instant moment =
          found instanceof ZonedDateTime zoned
              ? zoned.toInstant()
              : found instanceof LocalDateTime local
                  ? local.toInstant(ZoneOffset.UTC)
                  : ((LocalDate) found).atStartOfDay(ZoneOffset.UTC).toInstant();
      return Document.of(column, moment).fields().values().iterator().next();
    } catch (DateTimeException e) {
      throw new InvalidFileException(
          "'" + cell + "' in '" + column + "' is not a date in the format that --date names");
    }
  }
}
