package dev.pleach.replica.internal.kernel.peers;

/**
 * Chooses the frame length on a connection with subscriptions. On a slow link, a long frame would
 * take longer than the subscriber's {@link RequestDeadlines} allow. Times are in nanoseconds. Not
 * thread-safe.
 */
final class FrameSizer {
  /** A quarter of the longest frame, with space for a header. */
  private static final int SHORT_BYTES = 16_500;

  private static final int LONG_BYTES = 65_536;

  /** A link is fast if the link delivers two long frames in this time. */
  private static final long PERIOD = 2_000_000_000L;

  /** A shorter sample may only show that the transport has moved frames between its buffers. */
  private static final long SAMPLE_MIN = 250_000_000L;

  private long sampleEndsAt = Long.MIN_VALUE;
  private long sampleBytes;
  private long fastUntil = Long.MIN_VALUE;

  int frameBytesMax(long now) {
    return now < fastUntil ? LONG_BYTES : SHORT_BYTES;
  }

  /**
   * The buffers are full whenever the connection blocks, so the bytes in between were delivered.
   */
  void recordSent(int bytes, boolean hasBlocked, long now) {
    sampleBytes += bytes;
    boolean isEnough = sampleBytes >= 2L * LONG_BYTES && now + PERIOD - SAMPLE_MIN >= sampleEndsAt;
    if (hasBlocked && (now > sampleEndsAt || isEnough)) {
      fastUntil = now > sampleEndsAt ? now : now + PERIOD;
      sampleEndsAt = now + PERIOD;
      sampleBytes = 0;
    }
  }
}
