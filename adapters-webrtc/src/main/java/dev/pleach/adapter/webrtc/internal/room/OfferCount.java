package dev.pleach.adapter.webrtc.internal.room;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcOptions.Limit;
import dev.pleach.adapter.webrtc.internal.signal.SignalFault;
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
final class OfferCount {
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final int all;
  private final int ofOne;
  private final Ticker ticker;
  private final Map<Rooms.Presence, Integer> byMember = new HashMap<>();
  private int counted;
  private long begun;

  OfferCount(WebRtcOptions options, Ticker ticker) {
    all = options.limit(Limit.OFFERS_PER_MINUTE_MAX);
    ofOne = options.limit(Limit.OFFERS_PER_MEMBER_MAX);
    this.ticker = ticker;
  }

  /** Throws if one more offer would exceed a limit. Does not count the offer. */
  void check(Rooms.Presence from) throws SignalFault {
    beginMinuteIfDue();
    if (counted >= all) {
      throw new SignalFault("more than " + all + " offers of all peers in a minute");
    }
    if (byMember.getOrDefault(from, 0) >= ofOne) {
      throw new SignalFault("more than " + ofOne + " offers of one member in a minute");
    }
  }

  /**
   * Counts an offer, or throws if the offer would exceed a limit. Rejected offers do not use any
   * quota.
   */
  void count(Rooms.Presence from) throws SignalFault {
    check(from);
    byMember.merge(from, 1, Integer::sum);
    counted++;
  }

  private void beginMinuteIfDue() {
    long now = ticker.nanos();
    if (counted == 0 || now - begun >= MINUTE_NANOS) {
      begun = now;
      counted = 0;
      byMember.clear();
    }
  }
}
