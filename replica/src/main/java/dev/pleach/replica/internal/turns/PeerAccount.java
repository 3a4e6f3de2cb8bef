package dev.pleach.replica.internal.turns;

/**
 * How a peer stands with the lane, over its connections: the lane's time that it has had, and how
 * much of that it owes because nothing came of it. For the engine's lane alone.
 *
 * <p>Work counts in nanoseconds. What brings blocks or agreement pays, blocks that a peer lacks are
 * given to it for nothing, what else is sent pays for itself, since that costs the peer credit, and
 * the rest is owed. Debts are forgotten slowly, so that a peer who meets much loss, or whose blocks
 * others have always brought already, is in no debt for long.
 */
public final class PeerAccount {
  /** Debt without consequences, nanoseconds: a few messages may come to nothing. */
  static final long DEBT_FREE = 5_000_000L;

  /**
   * Greatest debt, nanoseconds; without it one turn on a machine that slept would last for ever.
   */
  static final long DEBT_MAX = 10_000_000_000L;

  /** Debt paid by each turn that brings something, besides its own cost; nanoseconds. */
  static final long GAIN_PAYS = 1_000_000L;

  /** Useless work that useful work pays for, in times of it. */
  static final int USE_PAYS = 4;

  /** Debt paid by each byte sent, nanoseconds: about what it costs to read, pack and send it. */
  static final long BYTE_SENT_PAYS = 100L;

  /** Debt added by a fault, nanoseconds; no honest peer is known for one. */
  static final long FAULT_COSTS = 50_000_000L;

  /**
   * Part of the time that passes by which the debts of all peers together shrink: one in so many.
   */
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

  // ---- its turns

  /** Returns the lane's time that the peer has had, or has let pass. */
  long taken() {
    return taken;
  }

  /** The peer had nothing for the lane: what it did not take meanwhile is not kept for it. */
  void catchUp(long others) {
    taken = Math.max(taken, others);
  }

  /** Returns what it took in turns of peers in debt, which compete among themselves. */
  long takenInDebt() {
    return takenInDebt;
  }

  /** As above, among peers in debt. */
  void catchUpInDebt(long others) {
    takenInDebt = Math.max(takenInDebt, others);
  }

  /** What it has had beyond these times, out of debt and in debt, is not held against it. */
  void fallBack(long most, long mostInDebt) {
    taken = Math.min(taken, most);
    takenInDebt = Math.min(takenInDebt, mostInDebt);
  }

  // ---- what it owes

  /** A turn took so long, and this came of it. */
  void charge(long spent, TurnResult turnResult) {
    if (isInDebt()) {
      takenInDebt += spent; // what it had alone is not held against it once it owes nothing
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
   * Time has passed.
   *
   * @param debtors peers in debt, who share what is forgotten
   */
  void forget(long nowNanos, int debtors) {
    long passed = Math.max(0, nowNanos - forgottenAt);
    long forgotten = passed / FORGOTTEN_PART / Math.max(1, debtors);
    if (forgotten > 0) { // or many short times would amount to nothing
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

  // ---- its connections

  void connected() {
    connections++;
  }

  void disconnected() {
    connections--;
  }

  /** True if there is nothing to remember of the peer. */
  boolean isIdle(long nowNanos) {
    return connections == 0 && debt == 0 && thrownOut == 0 && refusedUntil <= nowNanos;
  }

  boolean isConnected() {
    return connections > 0;
  }

  /**
   * A session begins, which costs something: a peer in debt has one in a while. Who is known for no
   * fault may owe because this machine is busy, and a connection that broke is made again at once.
   */
  public void admitted(long nowNanos) {
    if (isInDebt()) {
      long pause = isFaulty ? REFUSED_FIRST : REFUSED_FIRST / 10;
      refusedUntil = Math.max(refusedUntil, nowNanos + pause);
    }
  }

  /** The peer was thrown out for what no honest peer does: it is not let in for a while. */
  public void thrownOut(long nowNanos) {
    refusedUntil = nowNanos + (REFUSED_FIRST << Math.min(thrownOut, REFUSED_DOUBLINGS));
    thrownOut++;
  }

  /** True while the peer is not let in. */
  public boolean isRefused(long nowNanos) {
    return nowNanos < refusedUntil;
  }
}
