package dev.pleach.adapter.libp2p.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how often {@link Ticks} ticks each link. */
class TicksTest {
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final Ticks ticks = new Ticks(timers::add);

  private int[] toldAfter(int links, int rounds) {
    int[] told = new int[links];
    IntStream.range(0, links).forEach(i -> ticks.add(() -> ++told[i] > 0));
    for (int i = 0; i < rounds; i++) {
      timers.remove().run();
    }
    assertThat(timers).hasSize(1);
    return told;
  }

  @Test
  void fewLinks_areToldInEachRound() {
    assertThat(toldAfter(Ticks.ALL_TOLD_MAX, 3)).containsOnly(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {Ticks.ALL_TOLD_MAX + 1, 1_025, 10_001})
  void manyLinks_areAllToldInTime(int links) {
    assertThat(toldAfter(links, Ticks.ROUNDS_MAX)).doesNotContain(0);
  }

  @Test
  void withoutLinks_noTimerRuns_untilThereIsOneAgain() {
    ticks.add(() -> false);
    timers.remove().run();
    assertThat(timers).isEmpty();

    assertThat(toldAfter(1, 2)).containsOnly(2);
  }
}
