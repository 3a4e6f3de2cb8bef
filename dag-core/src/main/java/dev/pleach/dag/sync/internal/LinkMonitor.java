package dev.pleach.dag.sync.internal;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * Decides whether an overdue answer is missing or is still in transit. Scope comparisons, document
 * exchanges and chunk requests consult the monitor of their connection before they repeat anything.
 *
 * <p>When a timeout expires, the driver sends a probe after its queued requests, and the peer
 * answers the probe after its queued responses. Frames arrive in order, so a response is missing
 * only if the answer to the probe arrives first. The timeouts therefore follow the actual delay of
 * the link (docs/design/0040-slow-links.md).
 *
 * <p>Times are nanoseconds on the clock of the session. Not thread-safe.
 */
public final class LinkMonitor {
  private static final long SECOND = 1_000_000_000L;

  /** The waiting time that one byte justifies, which corresponds to a link of 8 kbit/s. */
  private static final long NANOS_PER_BYTE = SECOND / 1_000;

  /** The wait for the answer to a probe while no data is in transit. */
  private static final long SILENCE_MAX = 60 * SECOND;

  /** The maximum time for which transferred bytes are assumed to occupy the link. */
  private static final long TRANSIT_MAX = 600 * SECOND;

  private static final long REPEAT_DELAY_MIN = 4 * SECOND;

  /** The number of recent bytes from which more blocks are assumed to follow. */
  private static final long TRANSFER_BYTES_MIN = 32_768;

  /**
   * A probe is inconclusive if the session transfers this many bytes before the answer, because the
   * sender may have further responses that wait for credit.
   */
  private static final long INCONCLUSIVE_BYTES = 131_072;

  private BooleanSupplier canProbe = () -> false;

  /** The start of the last conclusive probe. The responses to earlier requests have arrived. */
  private long confirmedAt = Long.MIN_VALUE;

  /** The time at which the slowest supported link would have delivered the sent frames. */
  private long sendingUntil = Long.MIN_VALUE;

  /** Like {@link #sendingUntil}, for the frames of the session in both directions. */
  private long transferringUntil = Long.MIN_VALUE;

  private long transferringSince;
  private boolean isProbing;
  private boolean isProbeQueued;
  private boolean isProbeSent;
  private long probeNumber;
  private long probeStartedAt;
  private long sentBytesSinceProbe;
  private long sessionBytesSinceProbe;
  private long repeatAt = Long.MAX_VALUE;
  private long giveUpAt;

  /** Creates a monitor that sends no probes, and therefore delays no retry. */
  public LinkMonitor() {}

  /** Uses probes while the condition holds. The driver must then call {@link #pollProbe}. */
  public void probeWhile(BooleanSupplier condition) {
    canProbe = condition;
  }

  /** Records a frame of any kind that the driver has passed to the connection. */
  public void recordSent(byte[] frame, long now) {
    sendingUntil = extend(sendingUntil, frame.length, now);
    sentBytesSinceProbe += frame.length;
    if (isProbing && !isProbeSent) {
      giveUpAt = Math.max(giveUpAt, sendingUntil + SILENCE_MAX); // The probe follows this frame.
    }
    recordTraffic(frame, now);
  }

  /** Records a received frame of any kind. */
  public void recordReceived(byte[] frame, long now) {
    recordTraffic(frame, now);
  }

  private void recordTraffic(byte[] frame, long now) {
    long extended = Math.min(now + SILENCE_MAX, giveUpAt + frame.length * NANOS_PER_BYTE);
    giveUpAt = Math.max(giveUpAt, extended);
    if (frame.length > 0 && frame[0] != FrameCodec.KIND_CHUNK) {
      sessionBytesSinceProbe += frame.length;
      if (transferringUntil <= now) {
        transferringSince = now;
      }
      transferringUntil = extend(transferringUntil, frame.length, now);
    }
  }

  private static long extend(long until, long bytes, long now) {
    return Math.min(now + TRANSIT_MAX, Math.max(until, now) + bytes * NANOS_PER_BYTE);
  }

  /** Returns true if the session has transferred much data, and no probe has shown the end. */
  public boolean isTransferring(long now) {
    return transferringUntil > now + TRANSFER_BYTES_MIN * NANOS_PER_BYTE && delaysRetries(now);
  }

  /** Returns the duration of the {@linkplain #isTransferring current transfer}, or 0. */
  public long transferNanos(long now) {
    return isTransferring(now) ? now - transferringSince : 0;
  }

  /** Returns true if a probe is unanswered, and a slow link can still explain the delay. */
  public boolean isAwaitingProbe(long now) {
    return isProbing && delaysRetries(now);
  }

  private boolean delaysRetries(long now) {
    return canProbe.getAsBoolean() && !(isProbing && now >= giveUpAt);
  }

  /** Returns the latest deadline that counts as expired. */
  long expiredUpTo(long now) {
    return delaysRetries(now) ? confirmedAt : now;
  }

  /**
   * Returns true if a deadline in the past counts as expired. Otherwise, starts a probe unless a
   * probe is in progress.
   */
  public boolean confirmTimeout(long deadline, long now) {
    if (deadline <= expiredUpTo(now)) {
      return true;
    }
    if (!isProbing) {
      isProbing = true;
      isProbeQueued = true;
      isProbeSent = false;
      probeNumber++;
      probeStartedAt = now;
      sentBytesSinceProbe = 0;
      sessionBytesSinceProbe = 0;
      repeatAt = now + REPEAT_DELAY_MIN;
      giveUpAt = Math.max(now, sendingUntil) + SILENCE_MAX;
    }
    return false;
  }

  /** Returns the time at which {@link #confirmTimeout} must be called for a deadline. */
  long nextCheckAt(long deadline) {
    boolean mustWait = isProbing && deadline > confirmedAt && canProbe.getAsBoolean();
    return mustWait ? Math.max(deadline, giveUpAt) : deadline;
  }

  /** Returns the number of the probe that the driver must send now, if there is one. */
  public OptionalLong pollProbe() {
    boolean wasQueued = isProbeQueued;
    isProbeSent |= wasQueued;
    isProbeQueued = false;
    return wasQueued ? OptionalLong.of(probeNumber) : OptionalLong.empty();
  }

  /** Handles the answer to a probe. Answers to earlier probes are ignored. */
  public void onProbeAnswered(long number, long now) {
    if (!isProbing || number != probeNumber) {
      return;
    }
    isProbing = false;
    isProbeQueued = false;
    repeatAt = Long.MAX_VALUE;
    sendingUntil = extend(now, sentBytesSinceProbe, now);
    if (sessionBytesSinceProbe < INCONCLUSIVE_BYTES) {
      confirmedAt = probeStartedAt;
      transferringUntil = now;
    }
  }

  /** Returns the time at which {@link #repeatProbe} must be called. */
  long repeatAt() {
    return repeatAt;
  }

  /** Repeats the probe at doubling intervals, because a peer with a full queue drops requests. */
  void repeatProbe(long now) {
    isProbeQueued = canProbe.getAsBoolean();
    repeatAt = now + Math.max(REPEAT_DELAY_MIN, now - probeStartedAt);
  }
}
