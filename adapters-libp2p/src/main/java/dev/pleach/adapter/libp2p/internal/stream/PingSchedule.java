package dev.pleach.adapter.libp2p.internal.stream;

import dev.pleach.dag.sync.internal.IdleTick;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Decides when a silent link is pinged. Only the dialler normally pings, at the {@link IdleTick}.
 */
public final class PingSchedule {
  /**
   * A ping waits this long after the tick, because the tick's other messages may replace the ping.
   */
  private static final int OFFSET_MILLIS = 300;

  /** The time by which a silence may be extended to reach a tick. */
  private static final int TOLERANCE_MILLIS = 1_000;

  private PingSchedule() {}

  /**
   * Returns a function from the time of the last input to the time of the ping.
   *
   * @param clockOffset returns Unix time minus the link's time, in milliseconds
   */
  public static LongUnaryOperator of(
      boolean isDialler, long silenceMillis, LongSupplier clockOffset) {
    if (silenceMillis < IdleTick.PING_MILLIS) {
      return received -> received + silenceMillis;
    }
    return received -> {
      long latest = received + silenceMillis + TOLERANCE_MILLIS;
      return isDialler
          ? latest
              - IdleTick.millisSince(
                  latest + clockOffset.getAsLong() - OFFSET_MILLIS, IdleTick.PING_MILLIS)
          : latest + TOLERANCE_MILLIS;
    };
  }
}
