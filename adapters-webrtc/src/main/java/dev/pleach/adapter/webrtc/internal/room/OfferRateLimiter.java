package dev.pleach.adapter.webrtc.internal.room;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.Limit;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import dev.pleach.port.Ticker;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits the number of offers per minute, both in total and for each member of a room. A member
 * that sends offers endlessly, under any number of keys, cannot use up the quota of other members.
 * A one-minute window starts with the first offer after the previous window. Confined to the event
 * loop.
 */
final class OfferRateLimiter {
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final int totalLimit;
  private final int memberLimit;
  private final Ticker ticker;
  private final Map<RoomTracker.Presence, Integer> byMember = new HashMap<>();
  private int total;
  private long windowStartNanos;

  OfferRateLimiter(WebRtcOptions options, Ticker ticker) {
    totalLimit = options.limit(Limit.OFFERS_PER_MINUTE_MAX);
    memberLimit = options.limit(Limit.OFFERS_PER_MEMBER_MAX);
    this.ticker = ticker;
  }

  /** Throws if one more offer would exceed a limit. Does not count the offer. */
  void check(RoomTracker.Presence from) throws ProtocolViolationException {
    startWindowIfDue();
    if (total >= totalLimit) {
      throw new ProtocolViolationException(
          "more than " + totalLimit + " offers of all peers in a minute");
    }
    if (byMember.getOrDefault(from, 0) >= memberLimit) {
      throw new ProtocolViolationException(
          "more than " + memberLimit + " offers of one member in a minute");
    }
  }

  /**
   * Counts an offer, or throws if the offer would exceed a limit. Rejected offers do not use any
   * quota.
   */
  void count(RoomTracker.Presence from) throws ProtocolViolationException {
    check(from);
    byMember.merge(from, 1, Integer::sum);
    total++;
  }

  private void startWindowIfDue() {
    long now = ticker.nanos();
    if (total == 0 || now - windowStartNanos >= MINUTE_NANOS) {
      windowStartNanos = now;
      total = 0;
      byMember.clear();
    }
  }
}
