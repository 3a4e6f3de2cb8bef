package dev.pleach.replica.internal.kernel.scheduling;

/**
 * Accounts for the engine time that one peer has used over all its connections, and for the peer's
 * <i>penalty</i>: the part of that time that achieved nothing. Must be used only on the engine
 * thread.
 *
 * <p>Work is measured in nanoseconds. Work that yields new blocks or newly agreed states reduces
 * the penalty, and so does preparing blocks that the peer lacks. Other sent bytes offset their own
 * cost, because they use up the peer's flow control credit. All remaining work adds to the penalty.
 * The penalty decays slowly, so a peer is not penalized for long because of heavy message loss, or
 * because other peers always deliver its blocks first.
 */
public final class PeerBudget {
  /** The penalty that has no consequences, in nanoseconds. A few useless messages are tolerated. */
  static final long PENALTY_THRESHOLD = 5_000_000L;

  /**
   * The maximum penalty, in nanoseconds. Without a limit, one time slice during which the machine
   * slept would penalize a peer indefinitely.
   */
  static final long PENALTY_MAX = 10_000_000_000L;

  /**
   * The penalty reduction for each time slice that makes progress, in nanoseconds. The slice's own
   * cost is waived in addition.
   */
  static final long PROGRESS_CREDIT = 1_000_000L;

  /** Useful work reduces the penalty by this multiple of its duration. */
  static final int USEFUL_WORK_FACTOR = 4;

  /**
   * The penalty reduction per sent byte, in nanoseconds. This is about the cost of reading, packing
   * and sending the byte.
   */
  static final long CREDIT_PER_SENT_BYTE = 100L;

  /** The penalty for a protocol violation, in nanoseconds. An honest peer commits none. */
  static final long VIOLATION_PENALTY = 50_000_000L;

  /** The penalties of all peers together decay by the elapsed time divided by this number. */
  static final long DECAY_DIVISOR = 128;

  private static final long FIRST_BAN_NANOS = 1_000_000_000L;
  private static final int BAN_DOUBLINGS_MAX = 6;

  private long virtualTime;
  private long penalizedVirtualTime;
  private long penalty;
  private long lastDecayNanos;
  private boolean hasViolation;
  private int banCount;
  private long refusedUntil;
  private int connections;

  PeerBudget(long nowNanos) {
    lastDecayNanos = nowNanos;
    refusedUntil = nowNanos;
  }

  // ---- used time

  /**
   * Returns the peer's virtual time: the engine time that the peer has used or has left unused
   * while idle.
   */
  long virtualTime() {
    return virtualTime;
  }

  /**
   * Advances the virtual time of a peer that was idle, so that the peer cannot save up unused time.
   */
  void catchUp(long minimum) {
    virtualTime = Math.max(virtualTime, minimum);
  }

  /**
   * Returns the virtual time that the peer has used while penalized. Penalized peers compete only
   * with each other.
   */
  long penalizedVirtualTime() {
    return penalizedVirtualTime;
  }

  /**
   * Advances the penalized virtual time, like {@link #catchUp} does for the regular virtual time.
   */
  void catchUpPenalized(long minimum) {
    penalizedVirtualTime = Math.max(penalizedVirtualTime, minimum);
  }

  /**
   * Limits the regular and the penalized virtual time. Time that the peer has used beyond the
   * limits is not charged.
   */
  void limitVirtualTime(long max, long penalizedMax) {
    virtualTime = Math.min(virtualTime, max);
    penalizedVirtualTime = Math.min(penalizedVirtualTime, penalizedMax);
  }

  // ---- penalty

  /** Charges the peer for a time slice with the given duration and outcome. */
  void charge(long spent, TimeSliceResult result) {
    if (isPenalized()) {
      penalizedVirtualTime += spent; // Not charged after the penalty ends.
    } else {
      virtualTime += spent;
    }
    double usefulFraction = result.usefulFraction();
    long servingNanos = hasViolation ? 0 : result.servingNanos();
    long wasted = Math.round(Math.max(0, spent - servingNanos) * (1 - Math.min(1, usefulFraction)));
    long credit = USEFUL_WORK_FACTOR * Math.min(PENALTY_MAX, servingNanos);
    if (result.madeProgress()) {
      hasViolation = false;
      banCount = 0;
      credit +=
          PROGRESS_CREDIT
              + Math.round(Math.min(PENALTY_MAX, USEFUL_WORK_FACTOR * usefulFraction * spent));
    }
    if (result.violations() > 0) {
      hasViolation = true;
      wasted += VIOLATION_PENALTY * Math.min(result.violations(), PENALTY_MAX / VIOLATION_PENALTY);
    }
    if (!hasViolation) {
      credit +=
          CREDIT_PER_SENT_BYTE * Math.min(result.bytesSent(), PENALTY_MAX / CREDIT_PER_SENT_BYTE);
    }
    penalty = Math.max(0, Math.min(PENALTY_MAX, penalty + wasted - credit));
  }

  /**
   * Reduces the penalty for the time that has elapsed.
   *
   * @param penalizedCount the number of penalized peers, which share the decay
   */
  void decayPenalty(long nowNanos, int penalizedCount) {
    long elapsed = Math.max(0, nowNanos - lastDecayNanos);
    long decay = elapsed / DECAY_DIVISOR / Math.max(1, penalizedCount);
    if (decay > 0) { // Otherwise short intervals would round to zero.
      lastDecayNanos = nowNanos;
      penalty = Math.max(0, penalty - decay);
    }
  }

  boolean isPenalized() {
    return penalty > PENALTY_THRESHOLD;
  }

  long penalty() {
    return penalty;
  }

  // ---- connections

  void onConnected() {
    connections++;
  }

  void onDisconnected() {
    connections--;
  }

  /** Returns true if the budget contains no information that must be retained. */
  boolean isIdle(long nowNanos) {
    return connections == 0 && penalty == 0 && banCount == 0 && refusedUntil <= nowNanos;
  }

  boolean isConnected() {
    return connections > 0;
  }

  /**
   * Records the start of a session. A session is expensive, so a penalized peer must wait before
   * its next one. The wait is short for a peer without a protocol violation, whose penalty may
   * result from load on this machine, and which reconnects immediately after a broken connection.
   */
  public void onSessionStarted(long nowNanos) {
    if (isPenalized()) {
      long pause = hasViolation ? FIRST_BAN_NANOS : FIRST_BAN_NANOS / 10;
      refusedUntil = Math.max(refusedUntil, nowNanos + pause);
    }
  }

  /**
   * Records that the peer was disconnected for a protocol violation, and refuses its connections
   * for a while.
   */
  public void ban(long nowNanos) {
    refusedUntil = nowNanos + (FIRST_BAN_NANOS << Math.min(banCount, BAN_DOUBLINGS_MAX));
    banCount++;
  }

  /** Returns true while the peer's connections are refused. */
  public boolean isRefused(long nowNanos) {
    return nowNanos < refusedUntil;
  }
}
