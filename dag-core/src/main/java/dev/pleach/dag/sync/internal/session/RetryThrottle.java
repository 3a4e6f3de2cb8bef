package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.internal.BoundedFifoMap;
import dev.pleach.dag.internal.ExponentialBackoff;
import java.util.Map;

/**
 * Throttles an action that is repeated for a peer without success. The first attempts are allowed
 * immediately, because messages can be lost. After that, the interval grows exponentially up to one
 * hour.
 */
public final class RetryThrottle<K> {
  private static final long DELAY_FIRST = 60 * ExchangeTimers.SECOND;
  private static final long DELAY_MAX = 3_600 * ExchangeTimers.SECOND;

  private record Attempts(int times, long notBefore) {}

  private final int freeAttempts;
  private final Map<K, Attempts> attempts;

  /**
   * Creates a throttle.
   *
   * @param freeAttempts the number of attempts that are allowed without delay
   * @param keysMax the maximum number of tracked keys; the oldest is evicted first
   */
  public RetryThrottle(int freeAttempts, int keysMax) {
    this.freeAttempts = freeAttempts;
    this.attempts = new BoundedFifoMap<>(keysMax);
  }

  /** Returns true and counts an attempt if the action for the key is allowed now. */
  public boolean tryAcquire(K key, long now) {
    Attempts before = attempts.getOrDefault(key, new Attempts(0, now));
    if (now < before.notBefore()) {
      return false;
    }
    int times = before.times() + 1;
    long delay =
        times < freeAttempts
            ? 0
            : ExponentialBackoff.delay(DELAY_FIRST, times - freeAttempts, DELAY_MAX);
    attempts.put(key, new Attempts(times, now + delay));
    return true;
  }
}
