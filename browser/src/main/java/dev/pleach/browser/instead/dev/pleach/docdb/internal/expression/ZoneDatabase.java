package dev.pleach.browser.instead.dev.pleach.docdb.internal.expression;

import dev.pleach.docdb.internal.expression.Zone;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSObject;

/** Looks up time zones in the browser, so that the engine needs no time zone database. */
public final class ZoneDatabase {
  private static final Map<String, Zone> CACHE = new HashMap<>();
  private static final int CACHE_SIZE_MAX = 1_000;

  /** The range of a JavaScript date, in milliseconds on each side of 1970. */
  private static final double MILLIS_MAX = 8.64e15;

  private ZoneDatabase() {}

  public static Optional<Zone> find(String name) {
    if (!CACHE.containsKey(name)) {
      JSObject format = format(name);
      if (format == null) {
        return Optional.empty();
      }
      if (CACHE.size() == CACHE_SIZE_MAX) {
        CACHE.clear();
      }
      CACHE.put(
          name,
          millis ->
              offsetSeconds(format, Math.max(-MILLIS_MAX, Math.min(MILLIS_MAX, (double) millis))));
    }
    return Optional.ofNullable(CACHE.get(name));
  }

  @JSBody(
      params = "name",
      script =
          "try { return new Intl.DateTimeFormat('en-US',"
              + " {timeZone: name, timeZoneName: 'longOffset'}); } catch (e) { return null; }")
  private static native @Nullable JSObject format(String name);

  /** Reads the offset from a formatted date that ends with GMT, GMT+02:00 or GMT-00:44:30. */
  @JSBody(
      params = {"format", "millis"},
      script =
          "var offset = format.format(millis).split('GMT')[1] || '+0';"
              + "var parts = offset.slice(1).split(':');"
              + "var seconds = parts[0] * 3600 + (parts[1] || 0) * 60 + Number(parts[2] || 0);"
              + "return offset.charAt(0) == '+' ? seconds : -seconds;")
  private static native int offsetSeconds(JSObject format, double millis);
}
