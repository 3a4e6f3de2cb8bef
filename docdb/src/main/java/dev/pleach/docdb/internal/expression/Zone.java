package dev.pleach.docdb.internal.expression;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** A time zone. All instants are in milliseconds since 1970. Thread-safe. */
public interface Zone {
  Zone UTC = _ -> 0;

  /** Returns the offset from UTC at an instant. */
  int offsetSeconds(long millis);

  /**
   * Parses an IANA name such as Europe/Berlin, or an offset such as +02, +0200 or +02:00.
   *
   * @throws DateTimeException if the zone is unknown
   */
  static Zone parse(String name) {
    if (name.equals("UTC") || name.equals("Z")) {
      return UTC;
    }
    if (name.startsWith("+") || name.startsWith("-")) {
      int seconds = ZoneOffset.of(name).getTotalSeconds();
      return _ -> seconds;
    }
    return ZoneDatabase.find(name)
        .orElseThrow(
            () ->
                new DateTimeException(
                    "unknown time zone '"
                        + name
                        + "'; use a name such as Europe/Berlin or an offset such as +02:00"));
  }

  default LocalDateTime toLocal(long millis) {
    return LocalDateTime.ofEpochSecond(
        Math.floorDiv(millis, 1_000L) + offsetSeconds(millis),
        (int) Math.floorMod(millis, 1_000L) * 1_000_000,
        ZoneOffset.UTC);
  }

  /**
   * Converts a local time. As in MongoDB, a skipped time moves forward, and a repeated time uses
   * the offset that applies when the clock in UTC shows that time.
   */
  default long toMillis(LocalDateTime time) {
    long local = time.toInstant(ZoneOffset.UTC).toEpochMilli();
    int guess = offsetSeconds(local);
    int actual = offsetSeconds(local - guess * 1_000L);
    boolean isValid = offsetSeconds(local - actual * 1_000L) == actual;
    return local - (isValid ? actual : Math.min(guess, actual)) * 1_000L;
  }
}
