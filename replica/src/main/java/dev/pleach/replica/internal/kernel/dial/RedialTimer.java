package dev.pleach.replica.internal.kernel.dial;

import dev.pleach.port.Scheduler;
import dev.pleach.replica.ReplicaPorts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the next dial of a peer. While the peer does not answer, the delay doubles up to
 * minutes, so that an absent peer does not drain the battery. The delay is shorter for a peer that
 * has answered, because that peer is online. Must be used only on the engine thread.
 */
public final class RedialTimer {
  /** The maximum delay for a peer whose last connection worked but was lost soon afterwards. */
  private static final Duration WORKED_WAIT_MAX = Duration.ofSeconds(2);

  /**
   * The maximum delay for a peer that closes each connection immediately, as a peer at its capacity
   * does.
   */
  private static final Duration ANSWERED_WAIT_MAX = Duration.ofSeconds(15);

  /** The delay for a peer of another protocol level, which only an upgrade can change. */
  private static final Duration INCOMPATIBLE_WAIT = Duration.ofMinutes(1);

  /**
   * The duration after which a connection counts as a success. It is longer than any delay after a
   * working connection, because two devices that run on copies of one directory have the same peer
   * id and keep displacing each other.
   */
  private static final Duration STABLE_CONNECTION = Duration.ofSeconds(5);

  /**
   * The factor by which a reason to dial shortens the delay. A typing user thus causes an
   * occasional dial, not one per character.
   */
  private static final int EXPEDITE_FACTOR = 20;

  /** The lower bound for a shortened delay. */
  private static final Duration EXPEDITED_WAIT_MIN = Duration.ofSeconds(5);

  private final ReplicaPorts ports;
  private final Duration maxDelay;
  private final Backoff backoff;
  private final Runnable dial;
  private Scheduler.@Nullable Cancellation timer;
  private long sinceNanos;
  private long waitNanos;

  /** True if there has been a reason to dial since the last dial began. */
  private boolean isExpedited;

  /** False while the timer waits for a peer that would refuse the new data anyway. */
  private boolean mayExpedite = true;

  /**
   * Creates a timer that is not running yet.
   *
   * @param first the delay after the first failure
   * @param maxDelay the maximum delay
   */
  public RedialTimer(ReplicaPorts ports, Duration first, Duration maxDelay, Runnable dial) {
    this.ports = ports;
    this.maxDelay = maxDelay;
    this.backoff = new Backoff(first, maxDelay, ports.entropy());
    this.dial = dial;
  }

  public boolean isWaiting() {
    return timer != null;
  }

  /** Schedules the next dial after a dial was not answered. */
  public void failed() {
    schedule(maxDelay);
  }

  /**
   * Schedules the next dial after a connection has ended.
   *
   * @param hasWorked true if the peer sent something over the connection
   * @param lastedNanos the time for which the connection was usable
   */
  public void ended(boolean hasWorked, long lastedNanos) {
    if (lastedNanos >= STABLE_CONNECTION.toNanos()) {
      backoff.reset();
    }
    schedule(hasWorked ? WORKED_WAIT_MAX : ANSWERED_WAIT_MAX);
  }

  /**
   * Schedules the next dial after a peer was refused because of its protocol level. The delay does
   * not grow, and starts short again if the peer then stops answering during its upgrade.
   */
  public void incompatible() {
    if (timer == null) {
      backoff.reset();
      start(backoff.constant(INCOMPATIBLE_WAIT), false);
    }
  }

  private void schedule(Duration cap) {
    if (timer == null) {
      start(backoff.next(cap), true);
    }
  }

  private void start(Duration wait, boolean isExpeditable) {
    sinceNanos = ports.ticker().nanos();
    waitNanos = wait.toNanos();
    mayExpedite = isExpeditable;
    startTimer();
  }

  private void startTimer() {
    long expedited = Math.max(EXPEDITED_WAIT_MIN.toNanos(), waitNanos / EXPEDITE_FACTOR);
    long wait = isExpedited && mayExpedite ? Math.min(expedited, waitNanos) : waitNanos;
    long remaining = Math.max(0, sinceNanos + wait - ports.ticker().nanos());
    timer = ports.scheduler().runAfter(Duration.ofNanos(remaining), this::onTimer);
  }

  private void onTimer() {
    timer = null;
    isExpedited = false;
    dial.run();
  }

  /**
   * Shortens the delay because there is a reason to dial: there is new data for the peer, or the
   * peer was discovered.
   */
  public void expedite() {
    if (!isExpedited) {
      isExpedited = true;
      if (timer != null) {
        timer.cancel();
        startTimer();
      }
    }
  }

  /** Resets the failure count, and dials immediately if a dial was scheduled. */
  public void resetAndDial() {
    boolean hasWaited = timer != null;
    reset();
    if (hasWaited) {
      dial.run();
    }
  }

  /** Resets the failure count and cancels the timer. */
  public void reset() {
    backoff.reset();
    isExpedited = false;
    stop();
  }

  /** Cancels the timer without dialling. */
  public void stop() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
