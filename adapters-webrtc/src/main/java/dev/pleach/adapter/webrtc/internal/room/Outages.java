package dev.pleach.adapter.webrtc.internal.room;

/**
 * Schedules ICE restarts while a connection has no network path. The first restart is offered after
 * a period of silence, during which the path may recover by itself. The offer is repeated with
 * growing waits, because an offer may be lost, may find no recipient, or may be made before the
 * network is back. If the restarts fail for long enough, the connection is abandoned. Confined to
 * the event loop.
 */
final class Outages {
  /** The operations that the restarter performs on its connection. */
  interface Hands {
    /** Returns true if the connection has a network path. */
    boolean isConnected();

    /**
     * Returns true if an offer can be sent to the peer now. Always returns false if the peer is the
     * offering side.
     */
    boolean canOffer();

    /** Sends an ICE restart offer. */
    void offer();

    /** Abandons the connection because the peer is unreachable. */
    void giveUp();

    void later(int millis, Runnable task);
  }

  private final Hands hands;
  private final int silenceMillis;
  private final int firstMillis;
  private final int restartMillis;
  private boolean away;

  /** Incremented at each outage, so that the timers of an earlier outage are ignored. */
  private int number;

  private int waitMillis;
  private boolean offering;
  private boolean resting;

  Outages(Hands hands, int silenceMillis, int firstMillis, int restartMillis) {
    this.hands = hands;
    this.silenceMillis = silenceMillis;
    this.firstMillis = firstMillis;
    this.restartMillis = restartMillis;
  }

  /** Handles the loss of the path. Further calls during the same outage have no effect. */
  void begin() {
    if (away) {
      return;
    }
    away = true;
    offering = false;
    resting = false;
    waitMillis = firstMillis;
    int now = ++number;
    hands.later(silenceMillis, () -> silent(now));
  }

  private boolean isStill(int then) {
    return away && then == number;
  }

  /** Handles the return of a path. */
  void end() {
    away = false;
  }

  private void silent(int then) {
    if (isStill(then)) {
      offering = true;
      hands.later(restartMillis, () -> giveUp(then));
      offer(then);
    }
  }

  private void offer(int then) {
    if (!isStill(then)) {
      return;
    }
    if (hands.canOffer() && !resting) {
      resting = true;
      hands.later(firstMillis, () -> resting = false);
      hands.offer();
      hands.later(waitMillis, () -> offer(then));
      waitMillis = Math.min(2 * waitMillis, restartMillis);
    } else {
      hands.later(firstMillis, () -> offer(then));
    }
  }

  /**
   * Handles the return of a signalling route by offering a restart without waiting for the next
   * scheduled offer.
   */
  void wayIsBack() {
    if (away && offering && !resting && hands.canOffer()) {
      resting = true;
      hands.later(firstMillis, () -> resting = false);
      hands.offer();
    }
  }

  /** Handles an answered offer. The outage ends only if the connection has a path again. */
  void answered() {
    if (away && offering && hands.isConnected()) {
      away = false;
    }
  }

  private void giveUp(int then) {
    if (!isStill(then)) {
      return;
    }
    if (hands.isConnected()) {
      away = false;
    } else {
      hands.giveUp();
    }
  }
}
