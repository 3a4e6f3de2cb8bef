package dev.pleach.adapter.webrtc.internal.room;

import dev.pleach.dag.internal.ExponentialBackoff;

/**
 * Schedules ICE restarts while a connection has no network path. The first restart is offered after
 * a period of silence, during which the path may recover by itself. The offer is repeated with
 * growing waits, because an offer may be lost, may find no recipient, or may be made before the
 * network is back. If the restarts fail for long enough, the connection is abandoned. Confined to
 * the event loop.
 */
final class IceRestarter {
  /** The operations that the restarter performs on its connection. */
  interface Actions {
    /** Returns true if the connection has a network path. */
    boolean isConnected();

    /**
     * Returns true if an offer can be sent to the peer now. Always returns false if the peer is the
     * offering side.
     */
    boolean canOffer();

    /** Sends an ICE restart offer. */
    void offerRestart();

    /** Abandons the connection because the peer is unreachable. */
    void giveUp();

    void schedule(int millis, Runnable task);
  }

  private final Actions actions;
  private final int silenceMillis;
  private final int firstMillis;
  private final int restartMillis;
  private boolean isInOutage;

  /** Incremented at each outage, so that the timers of an earlier outage are ignored. */
  private int outageNumber;

  private int waitMillis;
  private boolean offering;
  private boolean isCoolingDown;

  IceRestarter(Actions actions, int silenceMillis, int firstMillis, int restartMillis) {
    this.actions = actions;
    this.silenceMillis = silenceMillis;
    this.firstMillis = firstMillis;
    this.restartMillis = restartMillis;
  }

  /** Handles the loss of the path. Further calls during the same outage have no effect. */
  void onPathLost() {
    if (isInOutage) {
      return;
    }
    isInOutage = true;
    offering = false;
    isCoolingDown = false;
    waitMillis = firstMillis;
    int outage = ++outageNumber;
    actions.schedule(silenceMillis, () -> onSilenceTimeout(outage));
  }

  private boolean isCurrentOutage(int outage) {
    return isInOutage && outage == outageNumber;
  }

  /** Handles the return of a path. */
  void onPathRestored() {
    isInOutage = false;
  }

  private void onSilenceTimeout(int outage) {
    if (isCurrentOutage(outage)) {
      offering = true;
      actions.schedule(restartMillis, () -> giveUp(outage));
      offerRestart(outage);
    }
  }

  private void offerRestart(int outage) {
    if (!isCurrentOutage(outage)) {
      return;
    }
    if (actions.canOffer() && !isCoolingDown) {
      isCoolingDown = true;
      actions.schedule(firstMillis, () -> isCoolingDown = false);
      actions.offerRestart();
      actions.schedule(waitMillis, () -> offerRestart(outage));
      waitMillis = (int) ExponentialBackoff.next(waitMillis, restartMillis);
    } else {
      actions.schedule(firstMillis, () -> offerRestart(outage));
    }
  }

  /**
   * Handles the return of a signalling route by offering a restart without waiting for the next
   * scheduled offer.
   */
  void onRouteAvailable() {
    if (isInOutage && offering && !isCoolingDown && actions.canOffer()) {
      isCoolingDown = true;
      actions.schedule(firstMillis, () -> isCoolingDown = false);
      actions.offerRestart();
    }
  }

  /** Handles an answered offer. The outage ends only if the connection has a path again. */
  void onAnswered() {
    if (isInOutage && offering && actions.isConnected()) {
      isInOutage = false;
    }
  }

  private void giveUp(int outage) {
    if (!isCurrentOutage(outage)) {
      return;
    }
    if (actions.isConnected()) {
      isInOutage = false;
    } else {
      actions.giveUp();
    }
  }
}
