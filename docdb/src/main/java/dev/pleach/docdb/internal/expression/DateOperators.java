package dev.pleach.docdb.internal.expression;

import static dev.pleach.docdb.internal.expression.OperatorTable.nullIfAnyNull;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.TypedValue;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Implements the date operators. The default time zone is UTC. */
final class DateOperators {
  private DateOperators() {}

  static void register(OperatorTable table) {
    for (DatePart part : DatePart.values()) {
      table.define(part.operator(), (parser, call) -> part(parser, call, part));
    }
    table.named("$dateAdd", "startDate unit amount timezone?", nullIfAnyNull(in -> add(in, 1)));
    table.named(
        "$dateSubtract", "startDate unit amount timezone?", nullIfAnyNull(in -> add(in, -1)));
    table.named(
        "$dateDiff",
        "startDate endDate unit timezone? startOfWeek?",
        nullIfAnyNull(DateOperators::difference));
    table.named(
        "$dateTrunc",
        "date unit binSize? timezone? startOfWeek?",
        nullIfAnyNull(DateOperators::truncate));
    table.named("$dateToParts", "date timezone? iso8601?", nullIfAnyNull(DateOperators::toParts));
    table.define(
        "$dateFromParts",
        (parser, call) ->
            OperatorTable.compileNamed(
                parser,
                call,
                (call.get("isoWeekYear").isPresent()
                        ? "isoWeekYear isoWeek? isoDayOfWeek?"
                        : "year month? day?")
                    + " hour? minute? second? millisecond? timezone?",
                nullIfAnyNull(DateOperators::fromParts)));
    table.named("$dateToString", "date format? timezone? onNull?", DateOperators::format);
    table.define(
        "$dateFromString",
        (parser, call) ->
            ConversionOperators.withFallbacks(
                parser, call, "dateString format? timezone?", DateOperators::parse));
  }

  private static Evaluator part(ExpressionParser parser, Operand call, DatePart part) {
    if (call.oneOrMany().size() != 1) {
      throw call.invalid("exactly 1 argument");
    }
    boolean hasOptions =
        PathValues.isObject(call.value()) && !ExpressionParser.isOperator(call.value());
    Operand options =
        hasOptions
            ? call
            : new Operand(call.subject(), Fields.of("date", call.oneOrMany().get(0).value()));
    return OperatorTable.compileNamed(
        parser, options, "date timezone?", nullIfAnyNull(in -> Value.of(part.of(localTime(in)))));
  }

  private static LocalDateTime localTime(Arguments in) {
    return zone(in).toLocal(in.get("date").millis());
  }

  private static Zone zone(Arguments in) {
    return in.has("timezone") ? Zone.parse(in.get("timezone").text()) : Zone.UTC;
  }

  private static DateUnit unit(Arguments in) {
    return DateUnit.find(in.get("unit").text())
        .orElseThrow(() -> in.get("unit").invalid(DateUnit.NAMES));
  }

  private static DayOfWeek startOfWeek(Arguments in) {
    if (!in.has("startOfWeek") || unit(in) != DateUnit.WEEK) {
      return DayOfWeek.SUNDAY;
    }
    String name = in.get("startOfWeek").text();
    for (DayOfWeek day : DayOfWeek.values()) {
      if (name.equalsIgnoreCase(day.name()) || name.equalsIgnoreCase(day.name().substring(0, 3))) {
        return day;
      }
    }
    throw in.get("startOfWeek").invalid("a day such as monday or mon");
  }

  private static Value add(Arguments in, long sign) {
    long amount = Math.multiplyExact(sign, in.get("amount").int64());
    return TypedValue.date(unit(in).add(in.get("startDate").millis(), amount, zone(in)));
  }

  private static Value difference(Arguments in) {
    return Value.of(
        unit(in)
            .between(
                in.get("startDate").millis(),
                in.get("endDate").millis(),
                zone(in),
                startOfWeek(in)));
  }

  private static Value truncate(Arguments in) {
    int binSize = in.has("binSize") ? in.get("binSize").atLeast(1) : 1;
    return TypedValue.date(
        unit(in).truncate(in.get("date").millis(), binSize, zone(in), startOfWeek(in)));
  }

  private static Value toParts(Arguments in) {
    LocalDateTime time = localTime(in);
    Map<String, Value> fields = new LinkedHashMap<>();
    boolean isIso = new Operand("'iso8601' of $dateToParts", in.get("iso8601").value()).flag();
    for (DatePart part : isIso ? DatePart.ISO : DatePart.CALENDAR) {
      fields.put(part.field, Value.of(part.of(time)));
    }
    return Fields.of(fields);
  }

  private static Value fromParts(Arguments in) {
    Map<DatePart, Long> parts = new HashMap<>();
    for (DatePart part : DatePart.values()) {
      if (in.has(part.field)) {
        Argument given = in.get(part.field);
        long number =
            switch (part) {
              case YEAR, ISO_YEAR -> given.between(1, 9999);
              case SECOND, MILLISECOND -> given.int64();
              default -> given.between(Short.MIN_VALUE, Short.MAX_VALUE);
            };
        parts.put(part, number);
      }
    }
    return TypedValue.date(zone(in).toMillis(DatePart.combine(parts)));
  }

  private static Value format(Arguments in) {
    if (in.get("date").isNull()) {
      return in.has("onNull") ? in.get("onNull").value() : Value.NULL;
    }
    if (in.isGivenAsNull("format") || in.isGivenAsNull("timezone")) {
      return Value.NULL;
    }
    Zone zone = zone(in);
    String standard = zone.equals(Zone.UTC) ? DateFormatter.UTC : DateFormatter.LOCAL;
    return Value.of(
        DateFormatter.format(
            in.get("date").millis(), in.has("format") ? in.get("format").text() : standard, zone));
  }

  private static UnaryOperator<Value> parse(Arguments in) {
    if (in.hasNull()) {
      return _ -> Value.NULL;
    }
    Optional<String> format =
        in.has("format") ? Optional.of(in.get("format").text()) : Optional.empty();
    Optional<Zone> zone = Optional.of(zone(in)).filter(given -> !given.equals(Zone.UTC));
    return input -> {
      if (input instanceof Value.Text text) {
        return TypedValue.date(DateScanner.parse(text.value(), format, zone));
      }
      throw new DateTimeException("'dateString' must be a string");
    };
  }
}
