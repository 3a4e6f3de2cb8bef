package dev.pleach.adapter.libp2p.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how often {@link TickScheduler} ticks each link. */
class TickSchedulerTest {
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final TickScheduler scheduler = new TickScheduler(timers::add);

  private int[] tickCountsAfter(int links, int rounds) {
    int[] tickCounts = new int[links];
    IntStream.range(0, links).forEach(i -> scheduler.add(() -> ++tickCounts[i] > 0));
    for (int i = 0; i < rounds; i++) {
      timers.remove().run();
    }
    assertThat(timers).hasSize(1);
    return tickCounts;
  }

  @Test
  void fewLinks_areTickedInEveryRound() {
    assertThat(tickCountsAfter(TickScheduler.FULL_RATE_LINKS_MAX, 3)).containsOnly(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {TickScheduler.FULL_RATE_LINKS_MAX + 1, 1_025, 10_001})
  void manyLinks_areAllTickedWithinMaxRounds(int links) {
    assertThat(tickCountsAfter(links, TickScheduler.ROUNDS_MAX)).doesNotContain(0);
  }

  @Test
  void timer_stopsWithoutLinks_andRestartsWhenOneIsAdded() {
    scheduler.add(() -> false);
    timers.remove().run();
    assertThat(timers).isEmpty();

    assertThat(tickCountsAfter(1, 2)).containsOnly(2);
  }
}
