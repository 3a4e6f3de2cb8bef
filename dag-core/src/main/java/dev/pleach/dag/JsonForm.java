package dev.pleach.dag;

import dev.pleach.dag.internal.DecimalCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to the structure of relaxed Extended JSON. Dates, decimals, UUIDs and ObjectIds
 * are stored as maps with one key, and are written with a readable string.
 *
 * @hidden
 */
@InternalApi
public final class JsonForm {
  private static final String ID = "_id";
  private static final long DAY_MILLIS = 86_400_000;

  /** The start of the year 1, in milliseconds since the epoch. */
  private static final long YEAR_1_MILLIS = -62_135_596_800_000L;

  /** The start of the year 10000, in milliseconds since the epoch. */
  private static final long YEAR_10000_MILLIS = 253_402_300_800_000L;

  private JsonForm() {}

  static List<@Nullable Object> toList(Value.ListValue list) {
    List<@Nullable Object> items = new ArrayList<>();
    list.values().forEach(item -> items.add(item.toJsonValue()));
    return items;
  }

  /** Returns a new map with {@code _id} first, and the other fields in canonical order. */
  public static Map<String, @Nullable Object> toMap(Value.MapValue value) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    if (value.entries().containsKey(ID)) {
      map.put(ID, null); // Reserves the first position.
    }
    fields(value).forEach((name, child) -> map.put(name, child.toJsonValue()));
    return map;
  }

  /** Returns the JSON fields with which a map or a typed value is written. */
  public static Map<String, Value> fields(Value.MapValue value) {
    // Extended JSON has no form for the offset of a date, so only the moment is written.
    boolean hasOffset =
        value.entries().size() == 2
            && value.entries().containsKey("$date")
            && value.entries().containsKey("$offset");
    if (value.entries().size() != 1 && !hasOffset) {
      return value.entries();
    }
    Map.Entry<String, Value> entry = value.entries().entrySet().iterator().next();
    String name = entry.getKey();
    Value content = entry.getValue();
    if (name.equals("$date") && content instanceof Value.Int millis && millis.isInt64()) {
      return Map.of(name, date(millis.int64()));
    }
    if (name.equals("$decimal") && DecimalCodec.isValid(content)) {
      return Map.of("$numberDecimal", Value.of(DecimalCodec.decode(content).toString()));
    }
    if (name.equals("$uuid") && content instanceof Value.ByteString bytes && bytes.length() == 16) {
      ByteBuffer halves = ByteBuffer.wrap(bytes.bytes());
      return Map.of(name, Value.of(new UUID(halves.getLong(), halves.getLong()).toString()));
    }
    if (name.equals("$oid") && content instanceof Value.ByteString bytes && bytes.length() == 12) {
      return Map.of(name, Value.of(Hex.format(bytes.bytes())));
    }
    return value.entries();
  }

  /** Returns the usual text of a UUID, an ObjectId, a decimal, or a date of the years 1 to 9999. */
  static Optional<String> typedText(Value.MapValue value) {
    Map<String, Value> fields = fields(value);
    if (fields.equals(value.entries())) {
      return Optional.empty();
    }
    if (value.entries().get("$date") instanceof Value.Int date) {
      return Optional.of(date.int64())
          .filter(millis -> millis >= YEAR_1_MILLIS && millis < YEAR_10000_MILLIS)
          .map(JsonForm::formatDate);
    }
    return Optional.of(fields.values().iterator().next().toString());
  }

  /** Returns the form of a date. Extended JSON allows a string only for the years 1970 to 9999. */
  private static Value date(long millis) {
    if (millis < 0 || millis >= YEAR_10000_MILLIS) {
      return Value.of(Map.of("$numberLong", Value.of(Long.toString(millis))));
    }
    return Value.of(formatDate(millis));
  }

  private static String formatDate(long millis) {
    long millisOfDay = Math.floorMod(millis, DAY_MILLIS);
    long seconds = millisOfDay / 1000;
    String time =
        pad(seconds / 3600, 2) + ":" + pad(seconds / 60 % 60, 2) + ":" + pad(seconds % 60, 2);
    String fraction = millisOfDay % 1000 == 0 ? "" : "." + pad(millisOfDay % 1000, 3);
    return formatDay(Math.floorDiv(millis, DAY_MILLIS)) + "T" + time + fraction + "Z";
  }

  /** Formats a day since 1970 as ISO 8601. The core may not use java.time, which has clocks. */
  private static String formatDay(long epochDay) {
    long year = epochDay < 0 ? 1969 + epochDay / 365 : 1970 + epochDay / 366;
    while (firstDayOf(year + 1) <= epochDay) {
      year++;
    }
    long leapDays = firstDayOf(year + 1) - firstDayOf(year) - 365;
    long[] monthDays = {31, 28 + leapDays, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    long day = epochDay - firstDayOf(year);
    int month = 0;
    while (day >= monthDays[month]) {
      day -= monthDays[month++];
    }
    return pad(year, 4) + "-" + pad(month + 1L, 2) + "-" + pad(day + 1, 2);
  }

  private static long firstDayOf(long year) {
    return (year - 1970) * 365 + leapYearsUpTo(year - 1) - leapYearsUpTo(1969);
  }

  private static long leapYearsUpTo(long year) {
    return year / 4 - year / 100 + year / 400;
  }

  private static String pad(long number, int digits) {
    return Long.toString(10_000 + number).substring(5 - digits);
  }
}
