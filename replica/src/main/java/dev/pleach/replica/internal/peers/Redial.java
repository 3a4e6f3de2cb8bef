package dev.pleach.replica.internal.peers;

import dev.pleach.port.Scheduler;
import dev.pleach.replica.ReplicaPorts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the next dial of a peer. While the peer does not answer, the delay doubles up to
 * minutes, so that an absent peer does not drain the battery. The delay is shorter for a peer that
 * has answered, because that peer is online. Must be used only on the engine thread.
 */
final class Redial {
  /** The maximum delay for a peer whose last connection worked but was lost soon afterwards. */
  private static final Duration WORKED_WAIT_MAX = Duration.ofSeconds(2);

  /**
   * The maximum delay for a peer that closes each connection immediately, as a peer at its capacity
   * does.
   */
  private static final Duration ANSWERED_WAIT_MAX = Duration.ofSeconds(15);

  /**
   * The duration after which a connection counts as a success. It is longer than any delay after a
   * working connection, because two devices that run on copies of one directory have the same peer
   * id and keep displacing each other.
   */
  private static final Duration LASTING = Duration.ofSeconds(5);

  /**
   * The factor by which a reason to dial shortens the delay. A typing user thus causes an
   * occasional dial, not one per character.
   */
  private static final int HASTE = 20;

  /** The lower bound for a shortened delay. */
  private static final Duration HASTY_WAIT_MIN = Duration.ofSeconds(5);

  private final ReplicaPorts ports;
  private final Duration greatest;
  private final Backoff backoff;
  private final Runnable dial;
  private Scheduler.@Nullable Cancellation timer;
  private long sinceNanos;
  private long waitNanos;

  /** True if there has been a reason to dial since the last dial began. */
  private boolean isHasty;

  /**
   * Creates a timer that is not running yet.
   *
   * @param first the delay after the first failure
   * @param greatest the maximum delay
   */
  Redial(ReplicaPorts ports, Duration first, Duration greatest, Runnable dial) {
    this.ports = ports;
    this.greatest = greatest;
    this.backoff = new Backoff(first, greatest, ports.entropy());
    this.dial = dial;
  }

  boolean isWaiting() {
    return timer != null;
  }

  /** Schedules the next dial after a dial was not answered. */
  void failed() {
    await(greatest);
  }

  /**
   * Schedules the next dial after a connection has ended.
   *
   * @param hasWorked true if the peer sent something over the connection
   * @param lastedNanos the time for which the connection was usable
   */
  void ended(boolean hasWorked, long lastedNanos) {
    if (lastedNanos >= LASTING.toNanos()) {
      backoff.reset();
    }
    await(hasWorked ? WORKED_WAIT_MAX : ANSWERED_WAIT_MAX);
  }

  private void await(Duration most) {
    if (timer == null) {
      sinceNanos = ports.ticker().nanos();
      waitNanos = backoff.next(most).toNanos();
      begin();
    }
  }

  private void begin() {
    long hasty = Math.max(HASTY_WAIT_MIN.toNanos(), waitNanos / HASTE);
    long wait = isHasty ? Math.min(hasty, waitNanos) : waitNanos;
    long rest = Math.max(0, sinceNanos + wait - ports.ticker().nanos());
    timer = ports.scheduler().runAfter(Duration.ofNanos(rest), this::due);
  }

  private void due() {
    timer = null;
    isHasty = false;
    dial.run();
  }

  /**
   * Shortens the delay because there is a reason to dial: there is new data for the peer, or the
   * peer was discovered.
   */
  void hasten() {
    if (!isHasty) {
      isHasty = true;
      if (timer != null) {
        timer.cancel();
        begin();
      }
    }
  }

  /** Resets the failure count, and dials immediately if a dial was scheduled. */
  void dialAnew() {
    boolean hasWaited = timer != null;
    reset();
    if (hasWaited) {
      dial.run();
    }
  }

  /** Resets the failure count and cancels the timer. */
  void reset() {
    backoff.reset();
    isHasty = false;
    stop();
  }

  /** Cancels the timer without dialling. */
  void stop() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
