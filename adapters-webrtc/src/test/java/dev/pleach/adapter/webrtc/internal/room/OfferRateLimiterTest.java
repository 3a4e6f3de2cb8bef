package dev.pleach.adapter.webrtc.internal.room;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.webrtc.RecordingPeer;
import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.internal.signal.ProtocolViolationException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the limits of {@link OfferRateLimiter} with a manually advanced clock. */
class OfferRateLimiterTest {
  private long now = Long.MAX_VALUE - 5; // A clock may wrap from the largest value to the smallest.
  private final OfferRateLimiter offers =
      new OfferRateLimiter(
          WebRtcOptions.defaults()
              .withLimit(WebRtcOptions.Limit.OFFERS_PER_MEMBER_MAX, 2)
              .withLimit(WebRtcOptions.Limit.OFFERS_PER_MINUTE_MAX, 5),
          () -> now);

  private void count(String... members) throws ProtocolViolationException {
    for (String member : members) {
      offers.count(new RoomTracker.Presence(0, RecordingPeer.ROOM, "us", member));
    }
  }

  private void assertRefused(String member, String reason) {
    assertThatThrownBy(() -> count(member))
        .isInstanceOf(ProtocolViolationException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void count_memberOverItsLimit_doesNotUseQuotaOfOthers() throws ProtocolViolationException {
    count("a", "a");
    for (int i = 0; i < 10; i++) {
      assertRefused("a", "more than 2 offers of one member in a minute");
    }
    count("b", "b", "c");
    assertRefused("c", "more than 5 offers of all peers in a minute");
    assertRefused("d", "more than 5 offers of all peers in a minute");
  }

  @Test
  void count_oneMinuteAfterFirstOffer_resetsLimits() throws ProtocolViolationException {
    count("a", "a");
    now += TimeUnit.SECONDS.toNanos(59);
    count("b", "b", "c");
    assertRefused("a", "in a minute");
    now += TimeUnit.SECONDS.toNanos(1);
    count("a", "a", "b", "b", "c");
    now += TimeUnit.SECONDS.toNanos(59);
    assertRefused("c", "in a minute");
    now += TimeUnit.SECONDS.toNanos(1);
    count("c");
  }
}
