package dev.pleach.docdb.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests that {@link DateTimeParser} accepts exactly the strings that the formatters of {@code
 * java.time} accept, with the same results.
 */
class DateTimeParserTest {
  private static final DateTimeFormatter DATE_TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
          .optionalStart()
          .appendOffset("+HH:MM:ss", "Z")
          .optionalEnd()
          .optionalStart()
          .appendOffset("+HHMM", "Z")
          .optionalEnd()
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private static Arbitrary<String> digits(int max) {
    return Arbitraries.integers().between(0, max).map(number -> String.format("%02d", number));
  }

  @Provide
  Arbitrary<String> dates() {
    return Combinators.combine(
            Arbitraries.of(
                "2026", "2024", "1900", "0000", "-0001", "-0000", "+12026", "12026", "99"),
            digits(13),
            digits(32),
            Arbitraries.of("-", "-", "-", "-", "/"))
        .as((year, month, day, separator) -> year + "-" + month + separator + day);
  }

  @Provide
  Arbitrary<String> times() {
    Arbitrary<String> seconds =
        Combinators.combine(
                digits(61), Arbitraries.of("", "", ".", ".5", ".123", ".123456789", ".1234567890"))
            .as((second, fraction) -> ":" + second + fraction);
    return Combinators.combine(
            dates(),
            Arbitraries.of("T", "T", "t", " "),
            digits(25),
            digits(61),
            Arbitraries.oneOf(Arbitraries.of("", ":", ".5"), seconds, seconds),
            Arbitraries.of(
                "Z",
                "z",
                "",
                "+01:00",
                "-0130",
                "+18:00",
                "+18:01",
                "-00:00",
                "+1:00",
                "+01:60",
                "+01",
                "+24:00",
                "-00:44:30",
                "+00:19:60"))
        .as(
            (date, separator, hour, minute, rest, zone) ->
                date + separator + hour + ":" + minute + rest + zone);
  }

  private static <T> Optional<T> read(Function<String, T> reader, String text) {
    try {
      return Optional.of(reader.apply(text));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  @Property(tries = 5_000)
  void date_anyString_matchesJavaTimeFormatter(@ForAll("dates") String text) {
    assertThat(read(DateTimeParser::date, text)).isEqualTo(read(LocalDate::parse, text));
  }

  @Property(tries = 5_000)
  void dateTime_anyString_matchesJavaTimeFormatter(@ForAll("times") String text) {
    assertThat(read(DateTimeParser::dateTime, text))
        .isEqualTo(read(input -> DATE_TIME.parse(input, OffsetDateTime::from), text));
  }
}
