package dev.pleach.dag.sync.internal;

/**
 * The size limits and the anti-entropy interval of a session. A transport or a small device may
 * lower the limits.
 *
 * @param frameBytesMax the maximum frame length, 1,024..65,536 (the connection's own {@code
 *     frameBytesMax}; three bytes are reserved for the length prefix)
 * @param packBytesMax the target size of a pack on the wire, 1,024..262,144; if relays grant a byte
 *     budget, a quarter of that budget
 * @param connectionWindowBytes the initial flow-control credit of the peer, at least 262,144
 * @param windowBytesMax the maximum size to which the connection's window may grow
 * @param digestIntervalNanos the mean time between two anti-entropy rounds; each interval is 0.5 to
 *     1.5 times this value, and ends at a multiple of this value if the replica knows the time of
 *     day
 */
public record SessionOptions(
    int frameBytesMax,
    int packBytesMax,
    long connectionWindowBytes,
    long windowBytesMax,
    long digestIntervalNanos) {
  /** The values of the specification, for a transport that has backpressure. */
  public static final SessionOptions DEFAULT =
      new SessionOptions(65_536, 262_144, 1 << 20, 16 << 20, 60_000_000_000L);

  /** Checks the bounds. */
  public SessionOptions {
    check("frameBytesMax", frameBytesMax, 1_024, 65_536);
    check("packBytesMax", packBytesMax, 1_024, 262_144);
    check("connectionWindowBytes", connectionWindowBytes, 262_144, 64 << 20);
    check("windowBytesMax", windowBytesMax, connectionWindowBytes, 64 << 20);
    check("digestIntervalNanos", digestIntervalNanos, 1_000_000, Long.MAX_VALUE / 4);
  }

  private static void check(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(name + " is " + value + ", must be " + min + ".." + max);
    }
  }

  /** Returns a copy of these options with the given maximum frame length. */
  public SessionOptions withFrameBytesMax(int bytes) {
    return new SessionOptions(
        bytes, packBytesMax, connectionWindowBytes, windowBytesMax, digestIntervalNanos);
  }

  /** Returns a copy of these options with the given target size of a pack. */
  public SessionOptions withPackBytesMax(int bytes) {
    return new SessionOptions(
        frameBytesMax, bytes, connectionWindowBytes, windowBytesMax, digestIntervalNanos);
  }

  /** Returns a copy of these options with the given anti-entropy interval. */
  public SessionOptions withDigestIntervalNanos(long nanos) {
    return new SessionOptions(
        frameBytesMax, packBytesMax, connectionWindowBytes, windowBytesMax, nanos);
  }
}
