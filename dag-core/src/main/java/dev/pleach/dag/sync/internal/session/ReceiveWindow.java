package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.internal.Message;

/**
 * Tracks the number of bytes that the peer may send without further credit. Credit for processed
 * bytes is returned in batches. The window doubles whenever the peer uses more than half of it
 * within one round trip.
 */
public final class ReceiveWindow {
  private final long windowMax;
  private long window;
  private long consumed;
  private long used;
  private long growthBytes;
  private long growthSince;

  ReceiveWindow(long window, long windowMax) {
    this.window = window;
    this.windowMax = Math.max(window, windowMax);
  }

  /**
   * Records received bytes. Returns false if the peer exceeds its credit by more than one message.
   */
  public boolean recordReceived(long bytes) {
    used += bytes;
    return used <= window + Message.BYTES_MAX;
  }

  /** Enlarges the window by the expected bytes, up to its maximum. Returns the actual increase. */
  long widen(long bytes) {
    long extra = Math.max(0, Math.min(bytes, windowMax - window));
    window += extra;
    return extra;
  }

  /** Records processed bytes. Returns the credit to grant to the peer, or 0 if none is due yet. */
  long recordProcessed(long bytes, long now, long rtt) {
    consumed += bytes;
    growthBytes += bytes;
    if (consumed < window / 4) {
      return 0;
    }
    long grant = consumed;
    used -= consumed;
    consumed = 0;
    return grant + growth(now, rtt);
  }

  private long growth(long now, long rtt) {
    boolean isFast = now - growthSince <= rtt && growthBytes > window / 2;
    if (!isFast && now - growthSince <= rtt) {
      return 0;
    }
    long extra = isFast ? Math.min(window, windowMax - window) : 0;
    window += extra;
    growthBytes = 0;
    growthSince = now;
    return extra;
  }
}
