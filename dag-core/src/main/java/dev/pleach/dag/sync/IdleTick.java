package dev.pleach.dag.sync;

import dev.pleach.dag.InternalApi;

/**
 * Computes the times of periodic work. Ticks are multiples of their period in Unix time, so all
 * components and all devices use the radio in the same second (docs/design/0050-idle-devices.md).
 *
 * @hidden
 */
@InternalApi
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

  /**
   * Returns the time until the tick that is nearest to one period from now. Even a stopped clock
   * therefore causes at most twice the usual rate.
   */
  public static long millisUntilNextRound(long unixMillis, long periodMillis) {
    return periodMillis
        + periodMillis / 2
        - millisSince(unixMillis + periodMillis / 2, periodMillis);
  }
}
