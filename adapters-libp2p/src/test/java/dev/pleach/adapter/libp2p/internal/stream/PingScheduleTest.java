package dev.pleach.adapter.libp2p.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Tests the times of keep-alive pings. */
class PingScheduleTest {
  @Property
  void pings_anyClockAndRoundTrip_comeFromTheDiallerAtEachTick(
      @ForAll int clockOffset, @ForAll @IntRange(max = 9_000) int roundTrip) {
    var dialler = PingSchedule.of(true, 30_000, () -> clockOffset);
    var listener = PingSchedule.of(false, 30_000, () -> clockOffset);
    long first = dialler.applyAsLong(0);
    assertThat(first).isBetween(1_000L, 31_000L);
    assertThat(Math.floorMod(first + clockOffset, 30_000L)).isLessThan(1_000);
    assertThat(dialler.applyAsLong(first + roundTrip))
        .isEqualTo(first + 30_000)
        .isLessThan(listener.applyAsLong(first));
  }
}
