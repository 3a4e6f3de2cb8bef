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
  private static final int OFFSET_SECONDS_MAX = 18 * 3600;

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
    int offset = offsetSeconds(value);
    if (value.entries().size() != 1 && offset == 0) {
      return value.entries();
    }
    Map.Entry<String, Value> entry = value.entries().entrySet().iterator().next();
    String name = entry.getKey();
    Value content = entry.getValue();
    if (name.equals("$date") && content instanceof Value.Int millis && millis.isInt64()) {
      return Map.of(name, date(millis.int64(), offset));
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
      return formatDate(date.int64(), offsetSeconds(value));
    }
    return Optional.of(fields.values().iterator().next().toString());
  }

  /** Returns the offset of a date from UTC, or 0 for any other map. */
  private static int offsetSeconds(Value.MapValue value) {
    return value.entries().size() == 2
            && value.entries().containsKey("$date")
            && value.entries().get("$offset") instanceof Value.Int seconds
            && seconds.isInt64()
            && seconds.int64() >= -OFFSET_SECONDS_MAX
            && seconds.int64() <= OFFSET_SECONDS_MAX
        ? (int) seconds.int64()
        : 0;
  }

  /**
   * Returns the form of a date. Extended JSON prefers a number before 1970, but only a string can
   * have an offset.
   */
  private static Value date(long millis, int offsetSeconds) {
    return formatDate(millis, offsetSeconds)
        .filter(_ -> millis >= 0 || offsetSeconds != 0)
        .<Value>map(Value::of)
        .orElseGet(() -> Value.of(Map.of("$numberLong", Value.of(Long.toString(millis)))));
  }

  /** Formats a date of the years 1 to 9999 with its local time and its offset. */
  private static Optional<String> formatDate(long utcMillis, int offsetSeconds) {
    long millis = utcMillis + 1000L * offsetSeconds;
    if (millis < YEAR_1_MILLIS || millis >= YEAR_10000_MILLIS) {
      return Optional.empty();
    }
    long millisOfDay = Math.floorMod(millis, DAY_MILLIS);
    String time = formatTime(millisOfDay / 1000);
    String fraction = millisOfDay % 1000 == 0 ? "" : "." + pad(millisOfDay % 1000, 3);
    String day = formatDay(Math.floorDiv(millis, DAY_MILLIS));
    return Optional.of(day + "T" + time + fraction + formatOffset(offsetSeconds));
  }

  /** Only historical offsets, such as +00:19:32, have seconds. */
  private static String formatOffset(int seconds) {
    String offset = (seconds < 0 ? "-" : "+") + formatTime(Math.abs(seconds));
    return seconds == 0 ? "Z" : seconds % 60 == 0 ? offset.substring(0, "+00:00".length()) : offset;
  }

  private static String formatTime(long seconds) {
    return pad(seconds / 3600, 2) + ":" + pad(seconds / 60 % 60, 2) + ":" + pad(seconds % 60, 2);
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
