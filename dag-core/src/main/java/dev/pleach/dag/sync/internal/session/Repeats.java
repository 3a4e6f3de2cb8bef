package dev.pleach.dag.sync.internal.session;

import java.util.Map;

/**
 * Throttles an action that is repeated for a peer without success. The first attempts are allowed
 * immediately, because messages can be lost. After that, the interval grows exponentially up to one
 * hour.
 */
public final class Repeats<K> {
  private static final long DELAY_FIRST = 60 * ExchangeTimers.SECOND;
  private static final long DELAY_MAX = 3_600 * ExchangeTimers.SECOND;

  private record Done(int times, long notBefore) {}

  private final int free;
  private final Map<K, Done> done;

  /**
   * Creates a throttle.
   *
   * @param free the number of attempts that are allowed without delay
   * @param most the maximum number of tracked keys; the oldest is evicted first
   */
  public Repeats(int free, int most) {
    this.free = free;
    this.done = new LatestMap<>(most);
  }

  /** Returns true and counts an attempt if the action for the key is allowed now. */
  public boolean mayDo(K thing, long now) {
    Done before = done.getOrDefault(thing, new Done(0, now));
    if (now < before.notBefore()) {
      return false;
    }
    int times = before.times() + 1;
    long delay = times < free ? 0 : Math.min(DELAY_MAX, DELAY_FIRST << Math.min(times - free, 8));
    done.put(thing, new Done(times, now + delay));
    return true;
  }
}
