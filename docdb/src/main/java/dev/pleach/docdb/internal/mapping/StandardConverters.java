package dev.pleach.docdb.internal.mapping;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.ZoneIds;
import java.net.URI;
import java.time.DateTimeException;
import java.time.MonthDay;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Lists the converters that every mapping has. These types are not part of {@link ValueConverter},
 * so that the WebAssembly build does not contain them.
 */
public final class StandardConverters {
  static final String ZONE = "zone";

  private static final int NANOS_PER_MILLI = 1_000_000;

  public static final List<Converter<?, ?>> ALL =
      List.of(
          new Converter<>(
              ZonedDateTime.class,
              Document.class,
              StandardConverters::toDocument,
              StandardConverters::toZonedDateTime),
          new Converter<>(Year.class, Integer.class, Year::getValue, Year::of),
          new Converter<>(
              Locale.class, String.class, Locale::toLanguageTag, Locale::forLanguageTag),
          asText(ZoneId.class, ZoneIds::of),
          asText(ZoneOffset.class, ZoneOffset::of),
          asText(YearMonth.class, YearMonth::parse),
          asText(MonthDay.class, MonthDay::parse),
          asText(OffsetTime.class, OffsetTime::parse),
          asText(Period.class, Period::parse),
          asText(Currency.class, Currency::getInstance),
          asText(URI.class, URI::create));

  private StandardConverters() {}

  private static <V> Converter<V, String> asText(Class<V> type, Function<String, V> parser) {
    return new Converter<>(type, String.class, Object::toString, parser);
  }

  private static Document toDocument(ZonedDateTime time) {
    Document stored = Document.of("at", time.toInstant(), ZONE, time.getZone().getId());
    int nanos = time.getNano() % NANOS_PER_MILLI;
    return nanos == 0 ? stored : stored.with("nanos", nanos);
  }

  private static ZonedDateTime toZonedDateTime(Document stored) {
    return stored
        .instant("at")
        .orElseThrow()
        .plusNanos(stored.int64("nanos").orElse(0))
        .atZone(stored.text(ZONE).map(StandardConverters::zoneOrUtc).orElse(ZoneOffset.UTC));
  }

  /** Returns UTC for a zone that only newer time zone data contain. The moment stays right. */
  static ZoneId zoneOrUtc(String name) {
    try {
      return ZoneIds.of(name);
    } catch (DateTimeException _) {
      return ZoneOffset.UTC;
    }
  }
}
