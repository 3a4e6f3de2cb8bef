package dev.pleach.dag.sync.internal;

import java.util.OptionalLong;

/**
 * Computes the times of periodic work. Ticks are multiples of their period in Unix time, so all
 * components and all devices use the radio in the same second (docs/design/0050-idle-devices.md).
 */
public final class IdleTick {
  /** The period of keep-alive pings. */
  public static final long PING_MILLIS = 30_000;

  /** The period of announcements. */
  public static final long ANNOUNCEMENT_MILLIS = 2 * PING_MILLIS;

  private IdleTick() {}

  /** Returns the time since the last tick. */
  public static long millisSince(long unixMillis, long periodMillis) {
    return Math.floorMod(unixMillis, periodMillis);
  }

  /**
   * Returns the time until the next tick. A tick within a sixteenth of the period is skipped,
   * because a timer may fire slightly before its own tick.
   */
  public static long millisUntil(long unixMillis, long periodMillis) {
    long remaining = periodMillis - millisSince(unixMillis, periodMillis);
    return remaining < periodMillis / 16 ? remaining + periodMillis : remaining;
  }

  /** Aligns the rounds of a task whose clocks come from ports. Not thread-safe. */
  public static final class Rounds {
    private OptionalLong clockOffset = OptionalLong.empty();

    /** Creates the state before the first round. */
    public Rounds() {}

    /**
     * Returns the time until the tick that is nearest to one period from now. Returns empty unless
     * the time of day has advanced like the monotonic clock since the previous call.
     */
    public OptionalLong millisUntilNext(long nowNanos, long unixMillis, long periodMillis) {
      long offset = unixMillis - nowNanos / 1_000_000;
      boolean isRunning =
          clockOffset.isPresent() && Math.abs(offset - clockOffset.getAsLong()) < periodMillis / 8;
      clockOffset = OptionalLong.of(offset);
      long half = periodMillis / 2;
      return isRunning
          ? OptionalLong.of(periodMillis + half - millisSince(unixMillis + half, periodMillis))
          : OptionalLong.empty();
    }
  }
}
