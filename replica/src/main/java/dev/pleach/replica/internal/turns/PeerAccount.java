package dev.pleach.replica.internal.turns;

/**
 * Accounts for the engine time that one peer has used over all its connections, and for the peer's
 * <i>penalty</i>: the part of that time that achieved nothing. Must be used only on the engine
 * thread.
 *
 * <p>Work is measured in nanoseconds. Work that yields new blocks or newly agreed states reduces
 * the penalty. Preparing blocks that the peer lacks is free. Other sent bytes offset their own
 * cost, because they use up the peer's flow control credit. All remaining work adds to the penalty.
 * The penalty decays slowly, so a peer is not penalized for long because of heavy message loss, or
 * because other peers always deliver its blocks first.
 */
public final class PeerAccount {
  /** The penalty that has no consequences, in nanoseconds. A few useless messages are tolerated. */
  static final long DEBT_FREE = 5_000_000L;

  /**
   * The maximum penalty, in nanoseconds. Without a limit, one time slice during which the machine
   * slept would penalize a peer indefinitely.
   */
  static final long DEBT_MAX = 10_000_000_000L;

  /**
   * The penalty reduction for each time slice that makes progress, in nanoseconds. The slice's own
   * cost is waived in addition.
   */
  static final long GAIN_PAYS = 1_000_000L;

  /** Useful work reduces the penalty by this multiple of its duration. */
  static final int USE_PAYS = 4;

  /**
   * The penalty reduction per sent byte, in nanoseconds. This is about the cost of reading, packing
   * and sending the byte.
   */
  static final long BYTE_SENT_PAYS = 100L;

  /** The penalty for a protocol violation, in nanoseconds. An honest peer commits none. */
  static final long FAULT_COSTS = 50_000_000L;

  /** The penalties of all peers together decay by the elapsed time divided by this number. */
  static final long FORGOTTEN_PART = 128;

  private static final long REFUSED_FIRST = 1_000_000_000L;
  private static final int REFUSED_DOUBLINGS = 6;

  private long taken;
  private long takenInDebt;
  private long debt;
  private long forgottenAt;
  private boolean isFaulty;
  private int thrownOut;
  private long refusedUntil;
  private int connections;

  PeerAccount(long nowNanos) {
    forgottenAt = nowNanos;
    refusedUntil = nowNanos;
  }

  // ---- used time

  /**
   * Returns the peer's virtual time: the engine time that the peer has used or has left unused
   * while idle.
   */
  long taken() {
    return taken;
  }

  /**
   * Advances the virtual time of a peer that was idle, so that the peer cannot save up unused time.
   */
  void catchUp(long others) {
    taken = Math.max(taken, others);
  }

  /**
   * Returns the virtual time that the peer has used while penalized. Penalized peers compete only
   * with each other.
   */
  long takenInDebt() {
    return takenInDebt;
  }

  /**
   * Advances the penalized virtual time, like {@link #catchUp} does for the regular virtual time.
   */
  void catchUpInDebt(long others) {
    takenInDebt = Math.max(takenInDebt, others);
  }

  /**
   * Limits the regular and the penalized virtual time. Time that the peer has used beyond the
   * limits is not charged.
   */
  void fallBack(long most, long mostInDebt) {
    taken = Math.min(taken, most);
    takenInDebt = Math.min(takenInDebt, mostInDebt);
  }

  // ---- penalty

  /** Charges the peer for a time slice with the given duration and outcome. */
  void charge(long spent, TurnResult turnResult) {
    if (isInDebt()) {
      takenInDebt += spent; // Not charged after the penalty ends.
    } else {
      taken += spent;
    }
    double share = turnResult.share();
    long useful = isFaulty ? 0 : turnResult.givingNanos();
    long owed = Math.round(Math.max(0, spent - useful) * (1 - Math.min(1, share)));
    long pays = 0;
    if (turnResult.isGain()) {
      isFaulty = false;
      thrownOut = 0;
      pays += GAIN_PAYS + Math.round(Math.min(DEBT_MAX, USE_PAYS * share * spent));
    }
    if (turnResult.faults() > 0) {
      isFaulty = true;
      owed += FAULT_COSTS * Math.min(turnResult.faults(), DEBT_MAX / FAULT_COSTS);
    }
    if (!isFaulty) {
      pays += BYTE_SENT_PAYS * Math.min(turnResult.bytesSent(), DEBT_MAX / BYTE_SENT_PAYS);
    }
    debt = Math.max(0, Math.min(DEBT_MAX, debt + owed - pays));
  }

  /**
   * Reduces the penalty for the time that has elapsed.
   *
   * @param debtors the number of penalized peers, which share the decay
   */
  void forget(long nowNanos, int debtors) {
    long passed = Math.max(0, nowNanos - forgottenAt);
    long forgotten = passed / FORGOTTEN_PART / Math.max(1, debtors);
    if (forgotten > 0) { // Otherwise short intervals would round to zero.
      forgottenAt = nowNanos;
      debt = Math.max(0, debt - forgotten);
    }
  }

  boolean isInDebt() {
    return debt > DEBT_FREE;
  }

  long debt() {
    return debt;
  }

  // ---- connections

  void connected() {
    connections++;
  }

  void disconnected() {
    connections--;
  }

  /** Returns true if the budget contains no information that must be retained. */
  boolean isIdle(long nowNanos) {
    return connections == 0 && debt == 0 && thrownOut == 0 && refusedUntil <= nowNanos;
  }

  boolean isConnected() {
    return connections > 0;
  }

  /**
   * Records the start of a session. A session is expensive, so a penalized peer must wait before
   * its next one. The wait is short for a peer without a protocol violation, whose penalty may
   * result from load on this machine, and which reconnects immediately after a broken connection.
   */
  public void admitted(long nowNanos) {
    if (isInDebt()) {
      long pause = isFaulty ? REFUSED_FIRST : REFUSED_FIRST / 10;
      refusedUntil = Math.max(refusedUntil, nowNanos + pause);
    }
  }

  /**
   * Records that the peer was disconnected for a protocol violation, and refuses its connections
   * for a while.
   */
  public void thrownOut(long nowNanos) {
    refusedUntil = nowNanos + (REFUSED_FIRST << Math.min(thrownOut, REFUSED_DOUBLINGS));
    thrownOut++;
  }

  /** Returns true while the peer's connections are refused. */
  public boolean isRefused(long nowNanos) {
    return nowNanos < refusedUntil;
  }
}
