package dev.pleach.dag.sync.internal.session;

import java.util.function.LongSupplier;

/** Decides when an exchange is retried and when it is abandoned. Times are in nanoseconds. */
public final class ExchangeTimers {
  public static final long SECOND = 1_000_000_000L;

  /** An exchange that makes no progress for this long is abandoned. */
  public static final long PROGRESS_MAX = 60 * SECOND;

  private static final long DELAY_MIN = SECOND;
  private static final long DELAY_MAX = 30 * SECOND;

  /** The initial timeout of a side that only waits for acknowledgements or credit. */
  private static final long PATIENCE = 8 * SECOND;

  private static final int TRIES_MAX = 3;

  private final LongSupplier random;
  private final LongSupplier rtt;
  private long deadline = Long.MAX_VALUE;
  private long lastProgress;
  private int tries;

  /** The number of attempts to which the peer has not responded at all so far. */
  private int triesUnheard;

  private boolean isHeard;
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
  public void heard(long now, boolean isOnlySending) {
    tries -= triesUnheard;
    triesUnheard = 0;
    isHeard = true;
    activity(now, isOnlySending);
  }

  /**
   * Extends the deadline because the exchange is active. A side that only waits for
   * acknowledgements or credit uses a longer timeout, because the receiver is responsible for
   * retrying and its store may be slow. The timeout is still needed, because the receiver's last
   * message may be lost.
   */
  public void activity(long now, boolean isOnlySending) {
    deadline = now + (isOnlySending ? delay(PATIENCE) : delay());
  }

  /** Records that blocks became durable on either side. */
  public void progress(long now) {
    lastProgress = now;
    tries = 0;
    triesUnheard = 0;
  }

  /** Returns true if nothing has become durable for {@link #PROGRESS_MAX}. */
  public boolean isStale(long now) {
    return now - lastProgress >= PROGRESS_MAX;
  }

  /** Records that the deadline has passed. Returns false if the exchange must be abandoned. */
  public boolean tryAgain(long now) {
    tries++;
    triesUnheard += isHeard ? 0 : 1;
    isHeard = false;
    return tries < TRIES_MAX && !isStale(now);
  }

  private long delay() {
    return delay(DELAY_MIN);
  }

  private long delay(long least) {
    long base = Math.min(DELAY_MAX, Math.max(4 * rtt.getAsLong(), least) << tries);
    return jitter(base, random);
  }

  /** Returns 80 to 120 percent of the delay. */
  public static long jitter(long nanos, LongSupplier random) {
    return nanos * 4 / 5 + Long.remainderUnsigned(random.getAsLong(), Math.max(1, nanos * 2 / 5));
  }
}
