package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.internal.ExponentialBackoff;
import java.util.function.LongSupplier;

/** Decides when an exchange is retried and when it is abandoned. Times are in nanoseconds. */
public final class ExchangeTimers {
  public static final long SECOND = 1_000_000_000L;

  /** An exchange that makes no progress for this long is abandoned. */
  public static final long PROGRESS_MAX = 60 * SECOND;

  private static final long DELAY_MIN = SECOND;
  private static final long DELAY_MAX = 30 * SECOND;

  /** The initial timeout of a side that only waits for acknowledgements or credit. */
  private static final long ACK_TIMEOUT = 8 * SECOND;

  private static final int TRIES_MAX = 3;

  private final LongSupplier random;
  private final LongSupplier rtt;
  private long deadline = Long.MAX_VALUE;
  private long lastProgress;
  private int tries;

  /** The number of attempts to which the peer has not responded at all so far. */
  private int unansweredTries;

  private boolean hasResponse;
  private boolean hasBegun;

  /**
   * Creates the timers of one exchange.
   *
   * @param random uniform numbers for the jitter
   * @param rtt supplies the current estimate of the round-trip time
   */
  public ExchangeTimers(LongSupplier random, LongSupplier rtt) {
    this.random = random;
    this.rtt = rtt;
  }

  public long deadline() {
    return deadline;
  }

  /** Starts the timeout when an exchange is opened or reopened. */
  public void begin(long now) {
    if (!hasBegun) {
      hasBegun = true;
      lastProgress = now;
    }
    deadline = now + delay();
  }

  /**
   * Records a message from the peer. Unanswered attempts no longer lengthen the next timeout,
   * because the peer never received them and was not slow.
   */
  public void recordResponse(long now, boolean isOnlySending) {
    tries -= unansweredTries;
    unansweredTries = 0;
    hasResponse = true;
    extendDeadline(now, isOnlySending);
  }

  /**
   * Extends the deadline because the exchange is active. A side that only waits for
   * acknowledgements or credit uses a longer timeout, because the receiver is responsible for
   * retrying and its store may be slow. The timeout is still needed, because the receiver's last
   * message may be lost.
   */
  public void extendDeadline(long now, boolean isOnlySending) {
    deadline = now + (isOnlySending ? delay(ACK_TIMEOUT) : delay());
  }

  /** Records that blocks became durable on either side. */
  public void recordProgress(long now) {
    lastProgress = now;
    tries = 0;
    unansweredTries = 0;
  }

  /** Returns true if nothing has become durable for {@link #PROGRESS_MAX}. */
  public boolean isStale(long now) {
    return now - lastProgress >= PROGRESS_MAX;
  }

  /** Records that the deadline has passed. Returns false if the exchange must be abandoned. */
  public boolean retry(long now) {
    tries++;
    unansweredTries += hasResponse ? 0 : 1;
    hasResponse = false;
    return tries < TRIES_MAX && !isStale(now);
  }

  private long delay() {
    return delay(DELAY_MIN);
  }

  private long delay(long minDelay) {
    long base = ExponentialBackoff.delay(Math.max(4 * rtt.getAsLong(), minDelay), tries, DELAY_MAX);
    return jitter(base, random);
  }

  /** Returns 80 to 120 percent of the delay. */
  public static long jitter(long nanos, LongSupplier random) {
    return nanos * 4 / 5 + Long.remainderUnsigned(random.getAsLong(), Math.max(1, nanos * 2 / 5));
  }
}
