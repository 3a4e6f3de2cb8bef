package dev.pleach.mvds.internal;

import java.time.Instant;

/**
 * Converts message timestamps, which are nanoseconds since 1970 with six random final digits.
 * Without the random digits, two equal messages written at the same time would have the same id,
 * and one of them would be lost.
 *
 * <p>2/MVDS specifies no unit, and other implementations write seconds. A value that is too small
 * to be a current time in nanoseconds is therefore read as seconds.
 */
final class Timestamps {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private static final int NANOS_PER_MILLI = 1_000_000;

  /**
   * The threshold between the two units. As seconds this is the year 33658, and as nanoseconds it
   * is a quarter of an hour after the start of 1970.
   */
  private static final long SECONDS_MAX = 1_000_000_000_000L;

  private Timestamps() {}

  static long of(long millis, double randomFraction) {
    return Math.max(0, millis) * NANOS_PER_MILLI + (long) (randomFraction * NANOS_PER_MILLI);
  }

  static Instant read(long timestamp) {
    return timestamp < SECONDS_MAX
        ? Instant.ofEpochSecond(timestamp)
        : Instant.ofEpochSecond(timestamp / NANOS_PER_SECOND, timestamp % NANOS_PER_SECOND);
  }
}
