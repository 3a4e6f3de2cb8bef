package dev.pleach.adapter.webrtc.internal.room;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the timing of ICE restarts in {@link IceRestarter} with a simulated connection and clock.
 */
class IceRestarterTest implements IceRestarter.Actions {
  private record Timer(long at, Runnable task) {}

  private final List<Timer> timers = new ArrayList<>();
  private final List<Long> offers = new ArrayList<>();
  private final IceRestarter restarter = new IceRestarter(this, 3_000, 1_000, 15_000);
  private long now;
  private boolean connected;
  private boolean reachable = true;
  private long givenUpAt = -1;

  @Override
  public boolean isConnected() {
    return connected;
  }

  @Override
  public boolean canOffer() {
    return reachable;
  }

  @Override
  public void offerRestart() {
    offers.add(now);
  }

  @Override
  public void giveUp() {
    givenUpAt = now;
    restarter.onPathRestored();
  }

  @Override
  public void schedule(int millis, Runnable task) {
    timers.add(new Timer(now + millis, task));
  }

  private void advanceTo(long time) {
    while (true) {
      Timer next = null;
      for (Timer timer : timers) {
        if (timer.at() <= time && (next == null || timer.at() < next.at())) {
          next = timer;
        }
      }
      if (next == null) {
        now = time;
        return;
      }
      timers.remove(next);
      now = next.at();
      next.task().run();
    }
  }

  @Test
  void pathLost_repeatsOffersWithBackoffThenGivesUp() {
    restarter.onPathLost();
    restarter.onPathLost();
    advanceTo(60_000);
    assertThat(offers).containsExactly(3_000L, 4_000L, 6_000L, 10_000L);
    assertThat(givenUpAt).isEqualTo(18_000);
    assertThat(timers).isEmpty();
  }

  @Test
  void shortOutage_sendsNoOffer() {
    restarter.onPathLost();
    advanceTo(2_000);
    restarter.onPathRestored();
    advanceTo(60_000);
    assertThat(offers).isEmpty();
    assertThat(givenUpAt).isNegative();
  }

  @Test
  void timersOfAnEarlierOutage_doNotShortenTheNext() {
    restarter.onPathLost();
    advanceTo(5_000);
    restarter.onPathRestored();
    advanceTo(17_000);
    restarter.onPathLost();
    advanceTo(30_000);
    assertThat(offers).containsExactly(3_000L, 4_000L, 20_000L, 21_000L, 23_000L, 27_000L);
    advanceTo(60_000);
    assertThat(givenUpAt).isEqualTo(35_000);
  }

  @Test
  void unreachablePeer_getsOfferAsSoonAsRouteReturns() {
    reachable = false;
    restarter.onPathLost();
    advanceTo(12_500);
    assertThat(offers).isEmpty();
    reachable = true;
    restarter.onRouteAvailable();
    restarter.onRouteAvailable();
    advanceTo(17_000);
    assertThat(offers).startsWith(12_500L).hasSizeBetween(2, 5);
    assertThat(offers.get(1)).isGreaterThanOrEqualTo(13_500);
  }

  @Test
  void answeredOffer_pathRestored_stopsOffering() {
    restarter.onPathLost();
    advanceTo(3_500);
    connected = true;
    restarter.onAnswered();
    advanceTo(60_000);
    assertThat(offers).containsExactly(3_000L);
    assertThat(givenUpAt).isNegative();
  }
}
